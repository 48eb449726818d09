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

/** Compares the flags that need memory with the {@link HeapBudgets}. */
public final class HeapFlagsCheck {
    /** For the buffers of connections and files. */
    private static final long OTHER_BYTES = 8L << 20;

    /** The least that a group and a series take, so that a warning is never wrong. */
    private static final int GROUP_BYTES_MIN = 300;

    private static final int SERIES_BYTES_MIN = 20;

    private HeapFlagsCheck() {}

    /** Fails if there is no room for the buffer that Ratis keeps for its largest log entry. Java limits such buffers to the size of the heap. */
    public static void requireRoom(NodeConfig.Push push) throws IOException {
        long needed = RaftSettings.entryBytesMax(push.commandBytesMax()) + OTHER_BYTES;
        long heap = Runtime.getRuntime().maxMemory();
        if (needed > heap && !hasOwnLimit()) {
            throw new IOException("--push.max-body-size: this size needs a heap of more than " + (needed >> 20)
                    + " MiB, and the node has " + (heap >> 20) + " MiB; lower it, or give the node more memory ("
                    + Alarm.HEAP_SETTING + ")");
        }
    }

    /** Returns all warnings about the flags of this process. */
    public static List<String> withOtherWarnings(NodeConfig config) {
        return Stream.concat(config.warnings().stream(), warnings(config, HeapBudgets.ofThisProcess()).stream())
                .toList();
    }

    /** Returns a warning for each flag that the operator has set, and whose value does not fit. The defaults adapt to the heap silently. */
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
