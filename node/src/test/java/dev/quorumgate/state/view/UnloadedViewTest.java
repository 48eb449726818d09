package dev.quorumgate.state.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnloadedViewTest {
    @Test
    void keepsAccessRulesButDropsGroupsWhileSnapshotLoads() {
        StateView view = CommandExecutor.dryRun(
                        CommandExecutor.dryRun(StateView.EMPTY, TestRules.set("access: [{user: ann, may: [admin]}]"))
                                .next(),
                        TestRules.put(TestPushes.key("a"), "m 1\n"))
                .next();

        StateView unloaded = view.toLoadingPlaceholder();

        assertThat(view.isLoaded()).isTrue();
        assertThat(unloaded.isLoaded()).isFalse();
        assertThat(unloaded.logFormat()).isEqualTo(view.logFormat());
        assertThat(unloaded.byKey().size()).isZero();
        assertThat(Permissions.of(unloaded.rules().document(), List.of("eve")).isAllowedForAll(Permission.ADMIN))
                .isFalse();
    }
}
