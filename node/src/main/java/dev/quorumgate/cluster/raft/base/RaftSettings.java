package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.tls.MutualTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A node's Raft settings.
 *
 * @param self this node
 * @param initialMembers the members that bootstrap the cluster, including this node, or empty for a joining node.
 *     Ignored once the data directory has a Raft configuration
 * @param joinState the node's membership status according to its data directory
 * @param bootstrappedEmpty true if the node bootstrapped its cluster alone and without data, which enables the
 *     {@link ForeignMembership} check
 * @param listenHost the address to bind for Raft
 * @param listenPort the port to bind for Raft
 * @param tls mutual TLS between members, or empty for plaintext
 * @param localCallers who may call a plaintext Raft port on a loopback address
 * @param storage the data directory
 * @param commandBytesMax the maximum command size, from which all Ratis entry size limits are derived
 * @param pushTimeout how long a command is queued and retried
 * @param scrapeTimeout the timeout for a read
 * @param electionTimeout the maximum time that followers wait for the leader before starting an election; the minimum
 *     is half this value
 * @param snapshotEntries the number of log entries that triggers a snapshot
 * @param snapshotLogBytes the total size of log entries that triggers a snapshot
 */
public record RaftSettings(
        Member self,
        Optional<InitialMembers> initialMembers,
        JoinState joinState,
        boolean bootstrappedEmpty,
        String listenHost,
        int listenPort,
        Optional<MutualTls> tls,
        LocalCallers localCallers,
        Path storage,
        int commandBytesMax,
        Duration pushTimeout,
        Duration scrapeTimeout,
        Duration electionTimeout,
        long snapshotEntries,
        long snapshotLogBytes) {
    /** A node's membership status at startup. */
    public enum JoinState {
        MEMBER,
        /**
         * The node is waiting to be added to the cluster for the first time. Any log entries received so far are
         * disregarded.
         */
        JOINING,
        /**
         * The node was a member under another ID with the same data directory, and is waiting to be added at its new
         * address.
         */
        MOVING
    }

    /** The timeout for a single request to the leader, needed because a hung leader still accepts connections. */
    public static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    /** The longer request timeout for retries, which allows for slow networks. */
    public static final Duration ATTEMPT_TIMEOUT_MAX = Duration.ofSeconds(8);

    /**
     * The command size that every node accepts from other members, regardless of its local limit. Equals the default
     * maximum command size.
     */
    private static final int GUARANTEED_COMMAND_BYTES = 16 << 20;

    /**
     * Returns how long after its first attempt a batch may be retried. The batch's first result must be cached for this
     * period.
     */
    public Duration retryPeriod() {
        return pushTimeout.plus(ATTEMPT_TIMEOUT_MAX.multipliedBy(2));
    }

    /** Returns the maximum log entry size, which fits one command of the maximum size. */
    public int entryBytesMax() {
        return entryBytesMax(commandBytesMax);
    }

    /** Returns the maximum log entry size for a node with the given maximum command size. */
    public static int entryBytesMax(int commandBytesMax) {
        return Math.addExact(Math.max(commandBytesMax, GUARANTEED_COMMAND_BYTES), 64 << 10);
    }
}
