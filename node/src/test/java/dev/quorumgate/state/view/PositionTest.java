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
    void hashesTheNumberOfCommandsAndTheTime() {
        StateView.Position one = afterDeletions(1, 10);
        StateView.Position another = afterDeletions(2, 10);
        StateView.Position later = afterDeletions(1, 11);

        assertThat(one.stateHash()).isEqualTo(another.stateHash()).isEqualTo(later.stateHash());
        assertThat(one.comparableHash())
                .isEqualTo(afterDeletions(1, 10).comparableHash())
                .isNotEqualTo(another.comparableHash())
                .isNotEqualTo(later.comparableHash());
    }

    private static StateView.Position afterDeletions(int count, long nanos) {
        Command nothing = new Command.Delete(TestPushes.key("a"));
        return CommandExecutor.apply(StateView.EMPTY, new Batch(0, nanos, Collections.nCopies(count, nothing)))
                .next()
                .position();
    }
}
