package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.Views;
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
    void agreesWithANaiveModel() {
        Set<String> seen = new TreeSet<>();
        for (int seed = 0; seed < Seeds.count(50, 150); seed++) {
            compare(seed, seen);
        }

        assertThat(seen).containsExactlyInAnyOrder("ok", "expired", "DENIED", "KEY_REUSED", "RULE_LIMIT", "TOO_LARGE");
    }

    private static void compare(int seed, Set<String> seen) {
        NaiveRules naive = new NaiveRules();
        StateView view = StateView.EMPTY;
        for (Batch batch : new RandomRuleLog(seed, view).batches(150)) {
            String expected = naive.apply(batch, view.rules().clock().nowNanos());
            StateTransition step = CommandExecutor.apply(view, batch);
            view = batch.index() == seed ? Views.restored(step.next()) : step.next();
            assertThat(
                            step.outcomes().get(0) instanceof Outcome.Rejected rejected
                                    ? rejected.cause().name()
                                    : "ok")
                    .as("seed %d, %s", seed, batch)
                    .isEqualTo(expected);
            assertThat(groupsOf(view)).as("seed %d, %s", seed, batch).isEqualTo(naive.seenBy(""));
            for (String user : RandomRuleLog.USERS) {
                StateView visible =
                        view.permitted(Permissions.of(view.rules().document(), List.of(user)), Permission.SCRAPE);
                assertThat(groupsOf(visible)).isEqualTo(naive.seenBy(user));
                assertThat(Views.exposedSeries(visible)).hasSize((int) visible.seriesCount());
            }
            seen.add(expected);
            view.byKey().forEachEntry((key, group) -> seen.add(group.isExpired() ? "expired" : "ok"));
        }
    }

    private static List<String> groupsOf(StateView view) {
        List<String> lines = new ArrayList<>();
        view.byKey()
                .forEachEntry((key, group) -> lines.add(key + " " + group.pushTimeNanos() + " "
                        + NaiveRules.series(group.families().all().stream()
                                .map(GroupFamily::family)
                                .toList())));
        return lines;
    }
}
