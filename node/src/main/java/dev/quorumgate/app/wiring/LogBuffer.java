package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.config.NodeConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/** Checks that there is room for the buffer that Ratis keeps for its largest log entry. Java limits such buffers to the size of the heap. */
public final class LogBuffer {
    /** For the buffers of connections and files. */
    private static final long OTHER_BYTES = 8L << 20;

    private LogBuffer() {}

    /** Fails if there is no room. The message says what to do. */
    public static void requireRoom(NodeConfig.Push push) throws IOException {
        long needed = RaftSettings.entryBytesMax(push.commandBytesMax()) + OTHER_BYTES;
        long heap = Runtime.getRuntime().maxMemory();
        if (needed > heap && !hasOwnLimit()) {
            throw new IOException("--push.max-body-size: this size needs a heap of more than " + (needed >> 20)
                    + " MiB, and the node has " + (heap >> 20) + " MiB; lower it, or give the node more memory ("
                    + Alarm.HEAP_SETTING + ")");
        }
    }

    private static boolean hasOwnLimit() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(option -> option.contains("MaxDirectMemorySize"));
    }
}
