package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.tls.MutualTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of Raft on a node.
 *
 * @param self this node
 * @param founders the members that the cluster is created with, including this node; empty for a node that joins. Ignored once the data
 *     directory has a configuration
 * @param joinState whether the node is a member, by its data directory
 * @param beganEmpty whether the node created its cluster alone and without data, so that it is subject to a {@link ForeignMembership}
 * @param listenHost address to bind for Raft
 * @param listenPort port to bind for Raft
 * @param tls TLS between members; empty for none
 * @param storage the data directory
 * @param commandBytesMax size of the largest command; all limits for entries in Ratis follow from it
 * @param pushTimeout maximum time for which a command is kept and retried
 * @param scrapeTimeout maximum time for a read
 * @param electionTimeout maximum time that followers wait for a leader before they elect another one; the minimum is half of it
 * @param snapshotEntries entries after which a snapshot is taken
 * @param snapshotLogBytes bytes of log entries after which a snapshot is taken
 */
public record RaftSettings(
        Member self,
        Optional<InitialMembers> founders,
        JoinState joinState,
        boolean beganEmpty,
        String listenHost,
        int listenPort,
        Optional<MutualTls> tls,
        Path storage,
        int commandBytesMax,
        Duration pushTimeout,
        Duration scrapeTimeout,
        Duration electionTimeout,
        long snapshotEntries,
        long snapshotLogBytes) {
    /** Whether a node is a member when it starts. */
    public enum JoinState {
        MEMBER,
        /** The node waits to be added for the first time. Any log that it has received so far does not count. */
        JOINING,
        /** The node was a member under another id with this data directory, and waits to be added at its new address. */
        MOVING
    }

    /** Timeout for one request to the leader. A leader that hangs does not refuse connections. */
    public static final Duration TRY_TIMEOUT = Duration.ofSeconds(2);

    /** The timeout after failed attempts, for slow networks. */
    public static final Duration TRY_TIMEOUT_MAX = Duration.ofSeconds(8);

    /** Each node accepts commands of this size from other members, whatever its own limit is. It is the largest command without the flag for that limit. */
    private static final int COMMAND_BYTES_OF_ALL = 16 << 20;

    /** For how long after its first attempt a batch may be sent again. Its first result must be kept for this time. */
    public Duration retriedFor() {
        return pushTimeout.plus(TRY_TIMEOUT_MAX.multipliedBy(2));
    }

    /** The size of the largest log entry: each batch has room for one command of the largest size. */
    public int entryBytesMax() {
        return entryBytesMax(commandBytesMax);
    }

    /** The same for a node whose largest command has this size. */
    public static int entryBytesMax(int commandBytesMax) {
        return Math.addExact(Math.max(commandBytesMax, COMMAND_BYTES_OF_ALL), 64 << 10);
    }
}
