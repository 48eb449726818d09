package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.TimeDuration;

/**
 * The extra time that a candidate gives slow disks to store their votes. Ratis has one timeout for detecting a dead
 * leader and for collecting votes, so it elects no leader if storing a vote takes longer than that.
 *
 * <p>The period starts when a candidate has stored its own vote, and its length follows the fsync latency. It extends
 * only that candidate's timeout, so failure detection and heartbeats are unchanged. A node rejects pre-votes during its
 * period and while it stores a vote, because a rival would make all members store another term. Raft is safe with any
 * timeout, and with any lost message. Thread-safe.
 */
public final class VotingPeriod extends RequestFilter {
    /** A quorum that needs longer could not store a push in time either. */
    public static final Duration MAX = Duration.ofSeconds(10);

    /** A voter may have to store the term and then the vote, with two fsyncs each. One more is the margin. */
    private static final int FSYNCS = 5;

    /** Ratis reads the minimum and then the maximum, and its thread would die if the period ended in between. */
    private static final ThreadLocal<Integer> extensionOfMinimum = ThreadLocal.withInitial(() -> 0);

    private final Supplier<Duration> quorumSyncLatency;
    private volatile BooleanSupplier isCandidate = () -> false;
    private volatile BooleanSupplier isLeader = () -> false;
    private volatile BooleanSupplier isStoringVote = () -> false;
    private volatile long endNanos = System.nanoTime();

    public VotingPeriod(Supplier<Duration> quorumSyncLatency) {
        this.quorumSyncLatency = quorumSyncLatency;
    }

    /** Takes over the timeouts of a server. Ratis has no setting for that, so this uses its private fields. */
    public void install(RaftServer.Division server, VoteFile votes) {
        isCandidate = server.getInfo()::isCandidate;
        isLeader = server.getInfo()::isLeader;
        isStoringVote = votes::isWriting;
        PrivateField.set(server.getClass(), server, "divisionProperties", new Timeouts(server.properties()));
        AtomicBoolean usesStartupTimeouts = (AtomicBoolean) PrivateField.of(server, "firstElectionSinceStartup");
        votes.afterEachWrite(took -> {
            if (isCandidate.getAsBoolean()) {
                // Right after a restart, this disk is the only one whose latency is known.
                endNanos = System.nanoTime()
                        + Math.max(
                                length().toNanos(), lengthFor(took.dividedBy(2)).toNanos());
                usesStartupTimeouts.set(false);
            }
        });
    }

    /** The length by the latencies that the other voters have reported. */
    public Duration length() {
        return lengthFor(quorumSyncLatency.get());
    }

    private static Duration lengthFor(Duration syncLatency) {
        return Collections.min(List.of(syncLatency.multipliedBy(FSYNCS), MAX));
    }

    /** Whether this node is storing a vote, or waiting for others to store theirs. */
    public boolean isVoting() {
        return isStoringVote.getAsBoolean() || remainingMillis() > 0;
    }

    private int remainingMillis() {
        return isCandidate.getAsBoolean() || isLeader.getAsBoolean()
                ? (int) TimeUnit.NANOSECONDS.toMillis(Math.max(0, endNanos - System.nanoTime()))
                : 0;
    }

    @Override
    Status check(Object request) {
        boolean isPreVote = request instanceof RequestVoteRequestProto vote && vote.getPreVote();
        return isPreVote && isVoting() ? Status.UNAVAILABLE.withDescription("an election is in progress") : Status.OK;
    }

    private final class Timeouts implements DivisionProperties {
        private final DivisionProperties configured;

        Timeouts(DivisionProperties configured) {
            this.configured = configured;
        }

        @Override
        public int minRpcTimeoutMs() {
            // A leader derives its heartbeat interval from the minimum.
            int extension = isCandidate.getAsBoolean() ? remainingMillis() : 0;
            extensionOfMinimum.set(extension);
            return configured.minRpcTimeoutMs() + extension;
        }

        @Override
        public int maxRpcTimeoutMs() {
            // The winner also waits longer for its first heartbeat responses.
            int extension = Math.max(extensionOfMinimum.get(), remainingMillis());
            extensionOfMinimum.remove();
            return configured.maxRpcTimeoutMs() + extension;
        }

        @Override
        public TimeDuration minRpcTimeout() {
            return configured.minRpcTimeout();
        }

        @Override
        public TimeDuration maxRpcTimeout() {
            return configured.maxRpcTimeout();
        }

        @Override
        public TimeDuration rpcSleepTime() {
            return configured.rpcSleepTime();
        }

        @Override
        public TimeDuration rpcSlownessTimeout() {
            return configured.rpcSlownessTimeout();
        }
    }
}
