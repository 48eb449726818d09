package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.command.LogFormat;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Verifies that a push URL takes the job settings of a ping. */
class PushSettingsTest {
    private final JobFixture scene = new JobFixture(new TestServer.Builder());

    PushSettingsTest() throws IOException {}

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void declaresAScheduleThatPushesMeet() throws IOException {
        scene.backdate("3H").put("/metrics/job/etl?expected_every=1h&grace=5m", "rows 1\n");
        assertThat(scene.jobStates()).containsExactly("etl overdue");

        scene.backdate("10M").put("/metrics/job/etl", "rows 2\n");

        assertThat(scene.jobStates()).containsExactly("etl ok");
        assertThat(scene.fetchJob("etl").at("/schedule/grace_seconds").asInt()).isEqualTo(300);
        assertThat(scene.scrapeSamples("quorumgate_last_run")).isEmpty();
    }

    @Test
    void anInvalidScheduleKeepsTheMetricsAndFailsTheCheck() throws IOException {
        Reply reply = scene.server.put("/metrics/job/etl?expected_every=daily", "rows 1\n");

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.header(HintHeader.NAME)).contains("expected_every: expected a duration");
        assertThat(scene.scrapeSamples("rows")).hasSize(1);
        assertThat(scene.jobStates()).singleElement().asString().startsWith("etl failing, schedule");
    }

    @Test
    void resultParametersAndARejectedPushSetNothing() throws IOException {
        scene.server.put("/metrics/job/etl?status=failed&exit_code=1", "rows 1\n");
        assertThat(scene.jobStates()).containsExactly("etl new");

        scene.server.put("/metrics/job/etl?expected_every=1h", "rows many\n");

        assertThat(scene.fetchJob("etl").get("description").isNull()).isTrue();
    }

    @Test
    void aRetryOfAnAggregatedPushCountsOnce() throws IOException {
        scene.server.applyRules("rules: [{match: '{}', aggregate: true}]");
        for (int attempt = 0; attempt < 2; attempt++) {
            scene.server.post(
                    "/metrics/job/etl?expected_every=1h", "# TYPE n_total counter\nn_total 2\n", "Idempotency-Key: 1");
        }

        assertThat(scene.scrapeSamples("n_total")).containsExactly("n_total{instance=\"\",job=\"etl\"} 2");
        assertThat(scene.jobStates()).containsExactly("etl ok");
    }

    @Test
    void aParameterThatOnlyResemblesASettingFailsNoCheck() throws IOException {
        Reply reply = scene.server.put("/metrics/job/etl?interval=5m&timezone=UTC", "rows 1\n");

        assertThat(reply.header(HintHeader.NAME)).contains("write expected_every instead of interval");
        assertThat(scene.jobStates()).containsExactly("etl new");
    }

    @Test
    void duringAnUpgradeThePushSucceedsWithAHint() throws IOException {
        scene.server.log.useFormat(LogFormat.OLDEST_WRITTEN);

        Reply reply = scene.server.put("/metrics/job/etl?expected_every=1h", "rows 1\n");

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.header(HintHeader.NAME)).contains("ignored until all members run version 0.8.0");
        assertThat(scene.jobStates()).containsExactly("etl new");
    }
}
