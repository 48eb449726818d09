package dev.quorumgate.gateway.rules;

import static dev.quorumgate.state.apply.TestPushes.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.http.pages.view.PageData;
import dev.quorumgate.http.pages.view.RulesPage;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.ActiveRules;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Goal: a pattern that has become too slow for the stored groups blocks neither other changes nor the Rules page. */
class OutgrownRulesTest {
    private static final int GROUPS = 40;

    /** Counts as slow because of its size, although RE2J ends after one character. */
    private static final String OUTGROWN = "instance=~\"[0-9]{900}\"";

    private final TestReplica replica = new TestReplica();

    @BeforeEach
    void outgrowPattern() {
        replica.run(TestRules.set(document(OUTGROWN, 1000, "push")));
        IntStream.range(0, GROUPS)
                .forEach(i -> replica.run(TestPushes.put(key("a", "instance", "x".repeat(4000) + i))));
    }

    @Test
    void otherChangesApply() throws SelectorTooExpensiveException {
        String next = document(OUTGROWN + ",job!=\"b\"", 2000, "scrape");

        assertThat(preview(next).affected().get(RulesPreview.Effect.DENIED)).hasSize(GROUPS);
        replica.run(TestRules.set(next));
        replica.drainBacklog();

        assertThat(replica.view().rules().document().text()).isEqualTo(next);
        assertThat(replica.view().rules().usage())
                .extracting(ActiveRules.Usage::groups)
                .containsExactly(0L, (long) GROUPS);
    }

    @Test
    void newSlowPatternIsRejected() {
        assertThatThrownBy(() -> preview(document(OUTGROWN.replace("900", "901"), 1000, "push")))
                .hasMessageStartingWith("the patterns take too long to match");
    }

    @Test
    void patternThatNeedsNoRe2jIsNotSlow() throws SelectorTooExpensiveException, InvalidParameterException {
        String selector = "instance=~\"db-[0-9]{900}|x.*\"";

        assertThat(preview(document(selector, 1000, "push")).rules().get(0).groups())
                .isEqualTo(GROUPS);
        assertThat(SearchQuery.of(selector).findGroups(replica.view())).hasSize(GROUPS);
    }

    @Test
    void rulesPageCountsGroups() throws InvalidParameterException, SelectorTooExpensiveException {
        ClusterView members = ClusterView.of(SampleReport.MEMBERS, Stream.empty());

        assertThat(RulesPage.of(
                                PageData.of(
                                        TestJobs.evaluator(replica.view(), Permissions.ALL, Instant.now()), members),
                                "",
                                0,
                                0,
                                List.of())
                        .rows())
                .extracting(RulesPage.Row::groupCount)
                .containsExactly(0, GROUPS);
    }

    private RulesPreview preview(String document) throws SelectorTooExpensiveException {
        Rules rules = TestRules.set(document).rules();
        return RulesPreview.of(replica.view(), rules, Instant.EPOCH);
    }

    private static String document(String selector, int groupsMax, String permission) {
        return "rules: [{match: '" + selector + "', max_groups: 5}, {match: '{}', max_groups: " + groupsMax + "}]\n"
                + "access: [{user: '*', may: " + permission + "}, {user: a, match: '" + selector + "', may: push}]";
    }
}
