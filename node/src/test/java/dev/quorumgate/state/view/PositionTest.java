package dev.quorumgate.state.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/**
 * Tests that replicas with equal groups but different command counts or clocks have different comparable hashes,
 * because they will diverge later.
 */
class PositionTest {
    @Test
    void comparableHashCoversCommandCountAndTime() {
        StateView.Position baseline = positionAfterDeletions(1, 10);
        StateView.Position moreCommands = positionAfterDeletions(2, 10);
        StateView.Position later = positionAfterDeletions(1, 11);

        assertThat(baseline.stateHash()).isEqualTo(moreCommands.stateHash()).isEqualTo(later.stateHash());
        assertThat(baseline.comparableHash())
                .isEqualTo(positionAfterDeletions(1, 10).comparableHash())
                .isNotEqualTo(moreCommands.comparableHash())
                .isNotEqualTo(later.comparableHash());
    }

    private static StateView.Position positionAfterDeletions(int count, long nanos) {
        Command noOp = new Command.Delete(TestPushes.key("a"));
        return CommandExecutor.apply(StateView.EMPTY, new Batch(0, nanos, Collections.nCopies(count, noOp)))
                .next()
                .position();
    }
}
