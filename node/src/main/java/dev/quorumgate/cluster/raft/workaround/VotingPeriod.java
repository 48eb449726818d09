package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;

/**
 * Extends a candidate's election timeout by a voting period, in which voters with slow disks can persist their votes.
 * Ratis uses one timeout both to detect a dead leader and to collect votes, so it elects no leader if persisting a vote
 * takes longer.
 *
 * <p>The period starts when a candidate has persisted its own vote, and scales with the fsync latency. Only that
 * candidate's timeout is extended, so failure detection and heartbeats are unchanged. A node rejects pre-votes during
 * its period and while persisting a vote, because a rival candidate would make all members persist another term. Raft
 * is safe with any timeout and any message loss. Thread-safe.
 */
public final class VotingPeriod extends RequestFilter {
    /**
     * The maximum extension of the election timeout. A quorum that needs longer could not store a push in time either.
     */
    public static final Duration DURATION_MAX = Duration.ofSeconds(10);

    /**
     * The number of fsyncs to allow time for. A voter may have to persist the term and then the vote, with two fsyncs
     * each; the fifth is a margin.
     */
    private static final int FSYNCS = 5;

    /**
     * The extension that this thread last added to the minimum timeout. Ratis reads the minimum and then the maximum,
     * and its thread would die if the extension expired between the two reads.
     */
    private static final ThreadLocal<Integer> minTimeoutExtension = ThreadLocal.withInitial(() -> 0);

    private final Supplier<Duration> quorumSyncLatency;
    private volatile BooleanSupplier isCandidate = () -> false;
    private volatile BooleanSupplier isLeader = () -> false;
    private volatile BooleanSupplier isStoringVote = () -> false;
    private volatile AtomicReference<Timestamp> roleStart = new AtomicReference<>();
    private volatile boolean hasBeenCandidate;
    private volatile long endNanos = System.nanoTime();

    public VotingPeriod(Supplier<Duration> quorumSyncLatency) {
        this.quorumSyncLatency = quorumSyncLatency;
    }

    /** Returns a copy of the properties, with which the server must be built. */
    public RaftProperties extendTimeouts(RaftProperties properties) {
        return new ExtendedTimeouts(properties);
    }

    /** Applies the period to a server's elections. Uses private fields, because Ratis has no setting for it. */
    @SuppressWarnings("unchecked") // the field's declared type
    public void install(RaftServer.Division server, VoteFile voteFile) {
        isCandidate = server.getInfo()::isCandidate;
        isLeader = server.getInfo()::isLeader;
        isStoringVote = voteFile::isWriting;
        roleStart = (AtomicReference<Timestamp>) PrivateField.get(PrivateField.get(server, "role"), "transitionTime");
        AtomicBoolean usesFirstTimeouts = (AtomicBoolean) PrivateField.get(server, "firstElectionSinceStartup");
        voteFile.setWriteListener(writeDuration -> {
            if (isCandidate.getAsBoolean()) {
                // Right after a restart, only the local disk's latency is known.
                endNanos = System.nanoTime()
                        + Math.max(
                                duration().toNanos(),
                                durationForLatency(writeDuration.dividedBy(2)).toNanos());
                hasBeenCandidate = true;
                usesFirstTimeouts.set(true); // Ratis clears it when the election ends
            }
        });
    }

    /**
     * Gives a winner the rest of its period for the first heartbeat responses, because some voters may still be
     * persisting the term. Ratis checks a leader's quorum only after it has had its role for one election timeout.
     */
    public void onLeaderChange() {
        if (isLeader.getAsBoolean()) {
            roleStart.set(Timestamp.currentTime().addTimeMs(remainingMillis()));
        }
    }

    /** Returns the election timeout extension, based on the fsync latencies that the other voters have reported. */
    public Duration duration() {
        return durationForLatency(quorumSyncLatency.get());
    }

    private static Duration durationForLatency(Duration syncLatency) {
        return Collections.min(List.of(syncLatency.multipliedBy(FSYNCS), DURATION_MAX));
    }

    /** Returns whether this node is persisting a vote, or waiting for other voters to persist theirs. */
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

    /**
     * Ratis reads the regular timeouts only once, but the "first election" timeouts at each use. Once this node has
     * been a candidate, the latter are therefore the regular timeouts plus the rest of the period.
     */
    private final class ExtendedTimeouts extends RaftProperties {
        ExtendedTimeouts(RaftProperties configured) {
            super(configured);
        }

        @Override
        public TimeDuration getTimeDuration(String key, TimeDuration defaultValue, TimeUnit unit) {
            if (hasBeenCandidate && key.equals(Rpc.FIRST_ELECTION_TIMEOUT_MIN_KEY)) {
                minTimeoutExtension.set(remainingMillis());
                return Rpc.timeoutMin(this).add(minTimeoutExtension.get(), TimeUnit.MILLISECONDS);
            }
            if (hasBeenCandidate && key.equals(Rpc.FIRST_ELECTION_TIMEOUT_MAX_KEY)) {
                return Rpc.timeoutMax(this).add(minTimeoutExtension.get(), TimeUnit.MILLISECONDS);
            }
            return super.getTimeDuration(key, defaultValue, unit);
        }
    }
}
