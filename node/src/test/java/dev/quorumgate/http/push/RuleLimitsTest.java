package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.apply.TestRules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests how rules, including the manual's examples, affect the responses to anonymous clients. */
class RuleLimitsTest extends SharedServer {
    @Test
    void documentedTeamLimitRejectsNewGroupsButAllowsUpdates() throws IOException {
        server.applyRules(TestRules.readManualExample("rules.md", "Limit a team"));
        for (int i = 0; i < 10; i++) {
            server.put("/metrics/job/etl-test/i/" + i, "m 1\n");
        }

        Reply refused = server.put("/metrics/job/etl-test/i/10", "m 1\n");

        assertThat(refused.status()).isEqualTo(429);
        assertThat(refused.text()).startsWith("rule 2 {job=\"etl-test\"} has max_groups: 10; it matches 10 already");
        assertThat(server.put("/metrics/job/etl-test/i/11", "m 1 1\n").status()).isEqualTo(400);
        assertThat(server.put("/metrics/job/etl-test/i/9", "m 2\n").status()).isEqualTo(200);
        assertThat(server.put("/metrics/job/etl-live", "m 2\n").status()).isEqualTo(200);
        assertThat(server.put("/metrics/job/" + "x".repeat(5000), "").status()).isEqualTo(413);
        assertThat(server.log.latestView().byKey().size()).isEqualTo(11);
    }

    @Test
    void limitsAreReportedWithoutTheConsistencyCheck() throws IOException {
        try (TestServer unchecked = TestServer.builder()
                .disableConsistencyCheck()
                .start()
                .applyRules("rules: [{match: '{}', max_series: 1}]")) {
            Reply refused = unchecked.put("/metrics/job/a", "m 1\nn 1\n");

            assertThat(refused.status()).isEqualTo(413);
            assertThat(refused.text()).contains("max_series: 1; its groups have 0 and would have 2");
        }
    }

    @Test
    void documentedAccessRuleForbidsAnonymousDeletes() throws IOException {
        server.applyRules(TestRules.readManualExample("reference/rules.md", "Forbid deletions over HTTP"));

        assertThat(server.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);
        assertThat(server.delete("/metrics/job/a").status()).isEqualTo(403);
        assertThat(server.get("/metrics").text()).contains("job=\"a\"");
    }

    @Test
    void earliestDueRuleSetsJobInterval() throws IOException {
        server.applyRules("rules: [{match: 'zone=\"eu\"', expected_every: 1w}, {match: '{}', expected_every: 1h}]");
        server.put("/metrics/job/a/zone/eu", "");
        server.put("/metrics/job/a/zone/us", "");

        assertThat(server.get("/api/v2/jobs").text()).contains("\"state\":\"overdue\"", "\"interval_seconds\":3600");
    }
}
