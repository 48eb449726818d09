package dev.quorumgate.cluster.raft.workaround;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quorumgate.cluster.raft.ratis.RatisProperties;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Corrects five defects in how a Ratis follower handles AppendEntries requests:
 *
 * <ul>
 *   <li>Ratis immediately acknowledges resent entries while the originals are still waiting to be written, so the
 *       leader would count a replica that does not exist yet. The interceptor delays each acknowledgment until the
 *       entries are on disk.
 *   <li>Ratis rejects a whole request that starts with committed entries. The leader then backs up and sends more
 *       committed entries, so under load a member catches up slowly or never. The interceptor strips committed entries
 *       from the request.
 *   <li>A heartbeat response omits the follower's log position. If the connection fails before the last entries are
 *       acknowledged, the leader learns of their arrival only with the next entries, but a new leader accepts no writes
 *       until its first entry is acknowledged. The interceptor makes the response acknowledge the log up to the
 *       heartbeat's previous entry, which Ratis has just matched.
 *   <li>If an entry is missing, Ratis rejects every later request, and the leader starts over each time. Heartbeats use
 *       a separate connection and can overtake entries, with the same effect. The interceptor forwards only the first
 *       rejection.
 *   <li>If a request starts at the beginning of the log, Ratis commits one more entry than it has matched. That entry
 *       may come from a short-lived earlier leader, and the follower would then reject the correct entry forever. The
 *       interceptor lowers the request's commit index.
 * </ul>
 */
public final class AppendReplyInterceptor implements ServerInterceptor {
    private static final Executor SOON = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS);
    private static final long NO_INDEX = -1;
    /**
     * The maximum number of requests that can be in flight when the first request is rejected; see
     * {@link RatisProperties}.
     */
    private static final int UNDER_WAY_MAX = 8;

    private static final long ARRIVING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Log log;
    /** The {@link System#nanoTime} at which log entries last arrived from the leader. */
    private final AtomicLong lastEntriesNanos = new AtomicLong(System.nanoTime() - ARRIVING_NANOS);

    /** Provides the commit index and flush index of the local Raft log. */
    public interface Log {
        /** Returns the last log index that this node knows to be committed. */
        long committed();

        /** Returns the last log index that is on the local disk. */
        long flushed();
    }

    AppendReplyInterceptor(Log log) {
        this.log = log;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Responses<Q, A> responses = new Responses<>(call);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                next.startCall(responses, headers)) {
            @Override
            @SuppressWarnings("unchecked") // converts one AppendEntriesRequestProto into another
            public void onMessage(Q sent) {
                Q message = sent instanceof AppendEntriesRequestProto request ? (Q) withSafeCommit(request) : sent;
                if (message instanceof AppendEntriesRequestProto request && request.getEntriesCount() > 0) {
                    lastEntriesNanos.set(System.nanoTime());
                    responses.expect(request);
                    super.onMessage((Q) withoutCommitted(request, log.committed()));
                } else {
                    if (message instanceof AppendEntriesRequestProto heartbeat && heartbeat.hasPreviousLog()) {
                        responses.expectHeartbeat(heartbeat);
                    }
                    super.onMessage(message);
                }
            }
        };
    }

    private static AppendEntriesRequestProto withSafeCommit(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        int count = request.getEntriesCount();
        long compared = count == 0 ? NO_INDEX : request.getEntries(count - 1).getIndex();
        return request.toBuilder()
                .setLeaderCommit(Math.min(request.getLeaderCommit(), compared))
                .build();
    }

    /**
     * Strips the entries up to the commit index from a request. Returns the request unchanged if none or all of its
     * entries are committed.
     */
    static AppendEntriesRequestProto withoutCommitted(AppendEntriesRequestProto request, long committed) {
        List<LogEntryProto> entries = request.getEntriesList();
        long known = committed - entries.get(0).getIndex() + 1;
        if (known <= 0 || known >= entries.size()) {
            return request;
        }
        LogEntryProto previous = entries.get((int) known - 1);
        return request.toBuilder()
                .clearEntries()
                .addAllEntries(entries.subList((int) known, entries.size()))
                .setPreviousLog(
                        TermIndexProto.newBuilder().setTerm(previous.getTerm()).setIndex(previous.getIndex()))
                .build();
    }

    /**
     * The index range of the entries in an AppendEntries request.
     *
     * @param isCommitted true if all entries were already committed locally when the request arrived
     */
    private record Range(long first, long last, boolean isCommitted) {}

    /**
     * Corrects and delays the responses on one request stream. Ratis responds in order to requests that carry entries.
     */
    private final class Responses<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        @GuardedBy("this")
        private final Deque<Range> unanswered = new ArrayDeque<>();

        /** The previous log index of each pending heartbeat, by call ID. Ratis responds to heartbeats in any order. */
        @GuardedBy("this")
        private final Map<Long, Long> heartbeats = new HashMap<>();

        /** The responses that acknowledge entries not yet on disk, and the responses queued behind them. */
        @GuardedBy("this")
        private final Deque<A> held = new ArrayDeque<>();

        @GuardedBy("this")
        private @Nullable Runnable end;

        /** The log index that this node has requested from the leader but not yet received. */
        @GuardedBy("this")
        private long missing = NO_INDEX;

        @GuardedBy("this")
        private int refusedBehindIt;

        Responses(ServerCall<Q, A> call) {
            super(call);
        }

        synchronized void expect(AppendEntriesRequestProto request) {
            long last = request.getEntries(request.getEntriesCount() - 1).getIndex();
            unanswered.add(new Range(request.getEntries(0).getIndex(), last, last <= log.committed()));
        }

        synchronized void expectHeartbeat(AppendEntriesRequestProto heartbeat) {
            heartbeats.put(
                    heartbeat.getServerRequest().getCallId(),
                    heartbeat.getPreviousLog().getIndex());
        }

        @Override
        @SuppressWarnings("unchecked") // converts one AppendEntriesReplyProto into another
        public synchronized void sendMessage(A message) {
            held.add(message instanceof AppendEntriesReplyProto reply ? (A) corrected(reply) : message);
            sendWhatIsTrue();
        }

        /**
         * Closes the call after the pending responses are sent. An error closes the call immediately and discards them,
         * because the leader then retries.
         */
        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (status.isOk() && !held.isEmpty()) {
                end = () -> super.close(status, trailers);
            } else {
                held.clear();
                super.close(status, trailers);
            }
        }

        private synchronized void sendWhatIsTrue() {
            while (!held.isEmpty() && isTrue(held.element())) {
                super.sendMessage(held.remove());
            }
            if (!held.isEmpty()) {
                if (isCancelled()) {
                    held.clear();
                } else {
                    SOON.execute(this::sendWhatIsTrue);
                }
            } else if (end != null) {
                end.run();
                end = null;
            }
        }

        private boolean isTrue(A message) {
            return !(message instanceof AppendEntriesReplyProto reply)
                    || reply.getResult() != AppendResult.SUCCESS
                    || reply.getMatchIndex() <= log.flushed();
        }

        @GuardedBy("this")
        private AppendEntriesReplyProto corrected(AppendEntriesReplyProto reply) {
            boolean isRefused = reply.getResult() == AppendResult.INCONSISTENCY;
            if (reply.getIsHearbeat()) {
                return correctedHeartbeat(reply, isRefused);
            }
            Optional<Range> request = Optional.ofNullable(unanswered.poll());
            if (!isRefused) {
                missing = NO_INDEX;
                return reply;
            }
            if (request.filter(Range::isCommitted).isPresent()) {
                return success(reply, request.get().last);
            }
            if (missing != NO_INDEX
                    && refusedBehindIt < UNDER_WAY_MAX
                    && request.filter(each -> each.first > missing).isPresent()) {
                refusedBehindIt++;
                return success(reply, NO_INDEX);
            }
            missing = reply.getNextIndex();
            refusedBehindIt = 0;
            return reply;
        }

        @GuardedBy("this")
        private AppendEntriesReplyProto correctedHeartbeat(AppendEntriesReplyProto reply, boolean isRefused) {
            Long previous = heartbeats.remove(reply.getServerReply().getCallId());
            if (isRefused) {
                boolean entriesArrive = System.nanoTime() - lastEntriesNanos.get() < ARRIVING_NANOS;
                return entriesArrive ? success(reply, NO_INDEX) : reply;
            }
            return reply.getResult() == AppendResult.SUCCESS && previous != null && previous <= log.flushed()
                    ? success(reply, previous)
                    : reply;
        }

        /** Converts a reply into a successful reply that acknowledges the entries up to {@code matchIndex}. */
        private AppendEntriesReplyProto success(AppendEntriesReplyProto reply, long matchIndex) {
            return reply.toBuilder()
                    .setResult(AppendResult.SUCCESS)
                    .setMatchIndex(matchIndex)
                    .build();
        }
    }
}
