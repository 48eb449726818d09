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
import java.util.function.LongSupplier;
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
 *
 * <p>Remove this class only when all five cases are fixed.
 */
public final class AppendReplyInterceptor implements ServerInterceptor {
    private static final Executor RECHECK_EXECUTOR = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS);
    private static final long NO_INDEX = -1;
    /**
     * The maximum number of requests that can be in flight when the first request is rejected; see
     * {@link RatisProperties}.
     */
    private static final int IN_FLIGHT_MAX = 8;

    private static final long RECENT_ENTRIES_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LogIndexes log;
    private final LongSupplier nanoTime;
    /** The time at which log entries last arrived from the leader. */
    private final AtomicLong lastEntriesNanos;

    /** Provides the commit index and flush index of the local Raft log. */
    public interface LogIndexes {
        /** Returns the last log index that this node knows to be committed. */
        long commitIndex();

        /** Returns the last log index that is on the local disk. */
        long flushIndex();
    }

    AppendReplyInterceptor(LogIndexes log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
        this.lastEntriesNanos = new AtomicLong(nanoTime.getAsLong() - RECENT_ENTRIES_NANOS);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ResponseStream<Q, A> responses = new ResponseStream<>(call);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                next.startCall(responses, headers)) {
            @Override
            @SuppressWarnings("unchecked") // converts one AppendEntriesRequestProto into another
            public void onMessage(Q original) {
                Q message =
                        original instanceof AppendEntriesRequestProto request ? (Q) capCommitIndex(request) : original;
                if (message instanceof AppendEntriesRequestProto request && request.getEntriesCount() > 0) {
                    lastEntriesNanos.set(nanoTime.getAsLong());
                    responses.recordRequest(request);
                    super.onMessage((Q) stripCommittedEntries(request, log.commitIndex()));
                } else {
                    if (message instanceof AppendEntriesRequestProto heartbeat && heartbeat.hasPreviousLog()) {
                        responses.recordHeartbeat(heartbeat);
                    }
                    super.onMessage(message);
                }
            }
        };
    }

    private static AppendEntriesRequestProto capCommitIndex(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        int count = request.getEntriesCount();
        long lastMatchedIndex =
                count == 0 ? NO_INDEX : request.getEntries(count - 1).getIndex();
        return request.toBuilder()
                .setLeaderCommit(Math.min(request.getLeaderCommit(), lastMatchedIndex))
                .build();
    }

    /**
     * Strips the entries up to the commit index from a request. Returns the request unchanged if none or all of its
     * entries are committed.
     */
    static AppendEntriesRequestProto stripCommittedEntries(AppendEntriesRequestProto request, long commitIndex) {
        List<LogEntryProto> entries = request.getEntriesList();
        long committedCount = commitIndex - entries.get(0).getIndex() + 1;
        if (committedCount <= 0 || committedCount >= entries.size()) {
            return request;
        }
        LogEntryProto previous = entries.get((int) committedCount - 1);
        return request.toBuilder()
                .clearEntries()
                .addAllEntries(entries.subList((int) committedCount, entries.size()))
                .setPreviousLog(
                        TermIndexProto.newBuilder().setTerm(previous.getTerm()).setIndex(previous.getIndex()))
                .build();
    }

    /**
     * The index range of the entries in an AppendEntries request.
     *
     * @param isCommitted true if all entries were already committed locally when the request arrived
     */
    private record EntryRange(long first, long last, boolean isCommitted) {}

    /**
     * Corrects and delays the responses on one request stream. Ratis responds in order to requests that carry entries.
     */
    private final class ResponseStream<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        @GuardedBy("this")
        private final Deque<EntryRange> pendingRequests = new ArrayDeque<>();

        /** The previous log index of each pending heartbeat, by call ID. Ratis responds to heartbeats in any order. */
        @GuardedBy("this")
        private final Map<Long, Long> heartbeats = new HashMap<>();

        /** The responses that acknowledge entries not yet on disk, and the responses queued behind them. */
        @GuardedBy("this")
        private final Deque<A> pendingResponses = new ArrayDeque<>();

        @GuardedBy("this")
        private @Nullable Runnable pendingClose;

        /** The log index that this node has requested from the leader but not yet received. */
        @GuardedBy("this")
        private long missingIndex = NO_INDEX;

        @GuardedBy("this")
        private int suppressedRejections;

        ResponseStream(ServerCall<Q, A> call) {
            super(call);
        }

        synchronized void recordRequest(AppendEntriesRequestProto request) {
            long last = request.getEntries(request.getEntriesCount() - 1).getIndex();
            pendingRequests.add(new EntryRange(request.getEntries(0).getIndex(), last, last <= log.commitIndex()));
        }

        synchronized void recordHeartbeat(AppendEntriesRequestProto heartbeat) {
            heartbeats.put(
                    heartbeat.getServerRequest().getCallId(),
                    heartbeat.getPreviousLog().getIndex());
        }

        @Override
        @SuppressWarnings("unchecked") // converts one AppendEntriesReplyProto into another
        public synchronized void sendMessage(A message) {
            pendingResponses.add(message instanceof AppendEntriesReplyProto reply ? (A) correctReply(reply) : message);
            sendReadyResponses();
        }

        /**
         * Closes the call after the pending responses are sent. An error closes the call immediately and discards them,
         * because the leader then retries.
         */
        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (status.isOk() && !pendingResponses.isEmpty()) {
                pendingClose = () -> super.close(status, trailers);
            } else {
                pendingResponses.clear();
                super.close(status, trailers);
            }
        }

        private synchronized void sendReadyResponses() {
            while (!pendingResponses.isEmpty() && isReadyToSend(pendingResponses.element())) {
                super.sendMessage(pendingResponses.remove());
            }
            if (!pendingResponses.isEmpty()) {
                if (isCancelled()) {
                    pendingResponses.clear();
                } else {
                    RECHECK_EXECUTOR.execute(this::sendReadyResponses);
                }
            } else if (pendingClose != null) {
                pendingClose.run();
                pendingClose = null;
            }
        }

        private boolean isReadyToSend(A message) {
            return !(message instanceof AppendEntriesReplyProto reply)
                    || reply.getResult() != AppendResult.SUCCESS
                    || reply.getMatchIndex() <= log.flushIndex();
        }

        @GuardedBy("this")
        private AppendEntriesReplyProto correctReply(AppendEntriesReplyProto reply) {
            boolean isRejected = reply.getResult() == AppendResult.INCONSISTENCY;
            if (reply.getIsHearbeat()) {
                return correctHeartbeatReply(reply, isRejected);
            }
            Optional<EntryRange> request = Optional.ofNullable(pendingRequests.poll());
            if (!isRejected) {
                missingIndex = NO_INDEX;
                return reply;
            }
            if (request.filter(EntryRange::isCommitted).isPresent()) {
                return toSuccessReply(reply, request.get().last);
            }
            if (missingIndex != NO_INDEX
                    && suppressedRejections < IN_FLIGHT_MAX
                    && request.filter(each -> each.first > missingIndex).isPresent()) {
                suppressedRejections++;
                return toSuccessReply(reply, NO_INDEX);
            }
            missingIndex = reply.getNextIndex();
            suppressedRejections = 0;
            return reply;
        }

        @GuardedBy("this")
        private AppendEntriesReplyProto correctHeartbeatReply(AppendEntriesReplyProto reply, boolean isRejected) {
            Long previousIndex = heartbeats.remove(reply.getServerReply().getCallId());
            if (isRejected) {
                boolean isReceivingEntries = nanoTime.getAsLong() - lastEntriesNanos.get() < RECENT_ENTRIES_NANOS;
                return isReceivingEntries ? toSuccessReply(reply, NO_INDEX) : reply;
            }
            return reply.getResult() == AppendResult.SUCCESS
                            && previousIndex != null
                            && previousIndex <= log.flushIndex()
                    ? toSuccessReply(reply, previousIndex)
                    : reply;
        }

        /** Converts a reply into a successful reply that acknowledges the entries up to {@code matchIndex}. */
        private AppendEntriesReplyProto toSuccessReply(AppendEntriesReplyProto reply, long matchIndex) {
            return reply.toBuilder()
                    .setResult(AppendResult.SUCCESS)
                    .setMatchIndex(matchIndex)
                    .build();
        }
    }
}
