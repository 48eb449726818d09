package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.state.rules.StoreLimits;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;

/** Checks that the sizes and limits set by flags fit the heap, as divided by {@link HeapBudgets}. */
public final class HeapFlagsCheck {
    /** The allowance for network and file buffers. */
    private static final long IO_BUFFER_BYTES = 8L << 20;

    /** Lower bounds for the heap used by a group and a series, so that there are no false warnings. */
    private static final int GROUP_BYTES_MIN = 300;

    private static final int SERIES_BYTES_MIN = 20;

    private HeapFlagsCheck() {}

    /**
     * Throws if the direct buffer that Ratis keeps for the largest log entry does not fit. By default, the JVM limits
     * direct memory to the heap size.
     */
    public static void requireEntryBufferFits(NodeConfig.Push push) throws IOException {
        long needed = RaftSettings.entryBytesMax(push.commandBytesMax()) + IO_BUFFER_BYTES;
        long heap = Runtime.getRuntime().maxMemory();
        if (needed > heap && !hasDirectMemoryOption()) {
            throw new IOException("--push.max-body-size: this size needs a heap of more than " + (needed >> 20)
                    + " MiB, and the node has " + (heap >> 20) + " MiB; lower it, or give the node more memory ("
                    + Alarm.HEAP_SETTING + ")");
        }
    }

    /** Returns the general configuration warnings, followed by the warnings about flags that exceed the heap. */
    public static List<String> allConfigWarnings(NodeConfig config) {
        return Stream.concat(config.warnings().stream(), heapWarnings(config, HeapBudgets.ofThisProcess()).stream())
                .toList();
    }

    /**
     * Returns a warning for each explicitly set flag whose value does not fit the heap. Defaults adapt to the heap
     * without a warning.
     */
    static List<String> heapWarnings(NodeConfig config, HeapBudgets budgets) {
        long senderBytes = config.otlp().senderBytes();
        long groupsMax = (budgets.heapBytes() - HeapBudgets.BASE_BYTES) / GROUP_BYTES_MIN;
        long seriesMax = (budgets.heapBytes() - HeapBudgets.BASE_BYTES) / SERIES_BYTES_MIN;
        return Stream.of(
                        byteSizeLimit("--push.max-body-size", config.push().bodyBytesMax(), budgets.bodyBytesMax()),
                        byteSizeLimit(
                                "--storage.trash-size",
                                config.trashBytes(),
                                budgets.budgetOf(HeapBudgets.Component.TRASH)),
                        byteSizeLimit("--otlp.sender-memory", senderBytes, budgets.senderBytesMax(senderBytes)),
                        new FlagLimit("--limit.groups", config.limits().groups(), groupsMax, groupsMax + " groups"),
                        new FlagLimit("--limit.series", config.limits().series(), seriesMax, seriesMax + " series"))
                .filter(limit -> limit.value > limit.capacity
                        && limit.value != StoreLimits.NONE
                        && isExplicitlySet(config, limit.flag))
                .map(limit -> limit.flag + " does not fit: a heap of " + ByteCount.format(budgets.heapBytes())
                        + " has room for at most " + limit.formattedCapacity
                        + "; lower it, or give the node more memory ("
                        + Alarm.HEAP_SETTING + ")")
                .toList();
    }

    private record FlagLimit(String flag, long value, long capacity, String formattedCapacity) {}

    private static FlagLimit byteSizeLimit(String flag, long bytes, long capacity) {
        return new FlagLimit(flag, bytes, capacity, ByteCount.format(capacity));
    }

    private static boolean isExplicitlySet(NodeConfig config, String flag) {
        return config.displayFlags().explicitFlags().stream().anyMatch(each -> each.startsWith(flag + "="));
    }

    private static boolean hasDirectMemoryOption() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(option -> option.contains("MaxDirectMemorySize"));
    }
}
