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
    private static final long OTHER_BYTES = 8L << 20;

    /** Lower bounds for the heap used by a group and a series, so that there are no false warnings. */
    private static final int GROUP_BYTES_MIN = 300;

    private static final int SERIES_BYTES_MIN = 20;

    private HeapFlagsCheck() {}

    /**
     * Throws if the direct buffer that Ratis keeps for the largest log entry does not fit. By default, the JVM limits
     * direct memory to the heap size.
     */
    public static void requireRoom(NodeConfig.Push push) throws IOException {
        long needed = RaftSettings.entryBytesMax(push.commandBytesMax()) + OTHER_BYTES;
        long heap = Runtime.getRuntime().maxMemory();
        if (needed > heap && !hasOwnLimit()) {
            throw new IOException("--push.max-body-size: this size needs a heap of more than " + (needed >> 20)
                    + " MiB, and the node has " + (heap >> 20) + " MiB; lower it, or give the node more memory ("
                    + Alarm.HEAP_SETTING + ")");
        }
    }

    /** Returns the general configuration warnings, followed by the warnings about flags that exceed the heap. */
    public static List<String> withOtherWarnings(NodeConfig config) {
        return Stream.concat(config.warnings().stream(), warnings(config, HeapBudgets.ofThisProcess()).stream())
                .toList();
    }

    /**
     * Returns a warning for each explicitly set flag whose value does not fit the heap. Defaults adapt to the heap
     * without a warning.
     */
    static List<String> warnings(NodeConfig config, HeapBudgets plan) {
        long senders = config.otlp().senderBytes();
        long groups = (plan.heapBytes() - HeapBudgets.BASE_BYTES) / GROUP_BYTES_MIN;
        long series = (plan.heapBytes() - HeapBudgets.BASE_BYTES) / SERIES_BYTES_MIN;
        return Stream.of(
                        size("--push.max-body-size", config.push().bodyBytesMax(), plan.bodyBytesMax()),
                        size("--storage.trash-size", config.trashBytes(), plan.bytesOf(HeapBudgets.Part.TRASH)),
                        size("--otlp.sender-memory", senders, plan.senderBytesMax(senders)),
                        new Fit("--limit.groups", config.limits().groups(), groups, groups + " groups"),
                        new Fit("--limit.series", config.limits().series(), series, series + " series"))
                .filter(fit -> fit.value > fit.room && fit.value != StoreLimits.NONE && isGiven(config, fit.flag))
                .map(fit -> fit.flag + " does not fit: a heap of " + ByteCount.text(plan.heapBytes())
                        + " has room for at most " + fit.roomInWords + "; lower it, or give the node more memory ("
                        + Alarm.HEAP_SETTING + ")")
                .toList();
    }

    private record Fit(String flag, long value, long room, String roomInWords) {}

    private static Fit size(String flag, long bytes, long room) {
        return new Fit(flag, bytes, room, ByteCount.text(room));
    }

    private static boolean isGiven(NodeConfig config, String flag) {
        return config.shownFlags().given().stream().anyMatch(each -> each.startsWith(flag + "="));
    }

    private static boolean hasOwnLimit() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(option -> option.contains("MaxDirectMemorySize"));
    }
}
