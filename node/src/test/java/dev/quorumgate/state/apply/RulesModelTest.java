package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that expiry, limits, access control and aggregation match a reference model, regardless of when a replica
 * restarts.
 */
@Tag("slow")
class RulesModelTest {
    @Test
    void outcomesAndVisibleGroupsMatchReferenceModel() {
        Set<String> seenOutcomes = new TreeSet<>();
        for (int seed = 0; seed < Seeds.count(50, 150); seed++) {
            assertMatchesModel(seed, seenOutcomes);
        }

        assertThat(seenOutcomes)
                .containsExactlyInAnyOrder("ok", "expired", "DENIED", "KEY_REUSED", "RULE_LIMIT", "TOO_LARGE");
    }

    private static void assertMatchesModel(int seed, Set<String> seenOutcomes) {
        NaiveRules model = new NaiveRules();
        StateView view = StateView.EMPTY;
        for (Batch batch : new RandomRuleLog(seed, view).generateBatches(150)) {
            String expected = model.apply(batch, view.rules().clock().nowNanos());
            StateTransition transition = CommandExecutor.apply(view, batch);
            view = batch.index() == seed ? TestStateViews.rebuild(transition.next()) : transition.next();
            assertThat(
                            transition.outcomes().get(0) instanceof Outcome.Rejected rejected
                                    ? rejected.cause().name()
                                    : "ok")
                    .as("seed %d, %s", seed, batch)
                    .isEqualTo(expected);
            assertThat(describeGroups(view)).as("seed %d, %s", seed, batch).isEqualTo(model.groupsVisibleTo(""));
            for (String user : RandomRuleLog.USERS) {
                StateView visible = view.filterByPermission(
                        Permissions.of(view.rules().document(), List.of(user)), Permission.SCRAPE);
                assertThat(describeGroups(visible)).isEqualTo(model.groupsVisibleTo(user));
                assertThat(TestStateViews.exposedSeries(visible)).hasSize((int) visible.seriesCount());
            }
            seenOutcomes.add(expected);
            view.byKey().forEachEntry((key, group) -> seenOutcomes.add(group.isExpired() ? "expired" : "ok"));
        }
    }

    private static List<String> describeGroups(StateView view) {
        List<String> lines = new ArrayList<>();
        view.byKey()
                .forEachEntry((key, group) -> lines.add(key + " " + group.pushTimeNanos() + " "
                        + NaiveRules.counterValues(group.families().toList().stream()
                                .map(GroupFamily::family)
                                .toList())));
        return lines;
    }
}
