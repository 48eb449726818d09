package dev.quorumgate.http.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.http.server.ReadMemoryBudget;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Goal: the heap alarm discounts only the memory that readers still retain through old state views. */
class ReadMemoryTest {
    private static final int VALUE_BYTES = 100_000;

    private final StateView oldView =
            CommandExecutor.dryRun(StateView.EMPTY, push("a")).next();
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final List<ReadMemoryBudget.RetainedView> heldViews =
            List.of(new ReadMemoryBudget.RetainedView(oldView, () -> isReleased.set(true)));

    @Test
    void countsBytesOfStateViewRetainedByReader() {
        assertThat(new ReadMemoryBudget(new HeapBudgets(64 << 20))
                        .releaseMemory(
                                CommandExecutor.dryRun(oldView, push("b")).next(), heldViews)
                        .getAsLong())
                .isGreaterThan(VALUE_BYTES);
        assertThat(isReleased).isFalse();
    }

    /** The thread of an aborted response may still reference its state view during garbage collection. */
    @Test
    void countsReleasedStateViewUntilGarbageCollected() {
        StateView[] reader = {CommandExecutor.dryRun(oldView, push("b")).next()};
        LongSupplier retainedBytes = new ReadMemoryBudget(new HeapBudgets(1 << 20))
                .releaseMemory(
                        CommandExecutor.dryRun(reader[0], push("c")).next(),
                        List.of(new ReadMemoryBudget.RetainedView(reader[0], () -> isReleased.set(true))));
        assertThat(isReleased).isTrue();
        assertThat(retainedBytes.getAsLong()).isGreaterThan(VALUE_BYTES);

        reader[0] = StateView.EMPTY;
        System.gc();

        assertThat(retainedBytes.getAsLong()).isZero();
    }

    @Test
    void doesNotChargeReaderForGroupsInTrash() {
        StateView deleted = CommandExecutor.dryRun(oldView, new Command.Wipe()).next();

        assertThat(new ReadMemoryBudget(new HeapBudgets(1 << 20))
                        .releaseMemory(deleted, heldViews)
                        .getAsLong())
                .isLessThan(VALUE_BYTES);
        assertThat(isReleased).isFalse();
    }

    private static Command push(String letter) {
        return TestRules.put(TestPushes.key("a"), "m{v=\"" + letter.repeat(VALUE_BYTES) + "\"} 1\n");
    }
}
