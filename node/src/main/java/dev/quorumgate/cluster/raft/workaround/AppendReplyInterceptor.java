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
 * Corrects the responses of this node's Ratis to entries from the leader:
 *
 * <ul>
 *   <li>Ratis immediately acknowledges entries
 * that are sent a second time while the first ones wait to be written. The leader would count a copy that does not exist
 * yet. Here, each acknowledgement waits until the entries are on disk.
 *   <li>Ratis refuses a whole request if it begins with
 * committed entries. The leader then goes back and sends more of them, so under load a member could catch up only slowly, or
 * never. Here, such entries are removed from the request.
 *   <li>Ratis's response to a heartbeat does not contain the position
 * of this node. If the connection fails before the last entries are acknowledged, the leader learns only with the next
 * entries that they have arrived, and a new leader accepts none before its first entry is acknowledged. Here, the response
 * acknowledges the entry before the heartbeat, and with it all earlier ones, which Ratis has just compared.
 *   <li>If an entry
 * is missing, Ratis refuses each later request, and the leader starts over each time. Heartbeats have a separate connection
 * and overtake entries, which has the same effect. Here, only the first refusal is passed on.
 *   <li>If a request begins at the start of the log, Ratis commits one entry more than it has compared. That may be the first entry of a
 * leader whose term was cut short, and this node would then refuse the true one forever. Here, the commit index of such a request is lowered.
 * </ul>
 */
public final class AppendReplyInterceptor implements ServerInterceptor {
    private static final Executor SOON = CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS);
    private static final long NO_INDEX = -1;
    /** The number of requests that may be in progress when the first one is refused; see {@link RatisProperties}. */
    private static final int UNDER_WAY_MAX = 8;

    private static final long ARRIVING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Log log;
    /** When entries last arrived, by {@link System#nanoTime}. */
    private final AtomicLong lastEntriesNanos = new AtomicLong(System.nanoTime() - ARRIVING_NANOS);

    /** This node's log. */
    public interface Log {
        /** The last index that is committed, as far as this node knows. */
        long committed();

        /** The last index that is on disk. */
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

    /** A request without the entries up to {@code committed}. It is unchanged if it has none of them, or only these. */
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
     * The entries of a request.
     *
     * @param isCommitted whether all of them were committed here when it arrived
     */
    private record Range(long first, long last, boolean isCommitted) {}

    /** The responses to one stream of requests. Ratis answers requests with entries in their order. */
    private final class Responses<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        @GuardedBy("this")
        private final Deque<Range> unanswered = new ArrayDeque<>();

        /** The entry before each heartbeat, by the id of the call. Ratis answers heartbeats in any order. */
        @GuardedBy("this")
        private final Map<Long, Long> heartbeats = new HashMap<>();

        /** Responses that are not true yet, and later ones. */
        @GuardedBy("this")
        private final Deque<A> held = new ArrayDeque<>();

        @GuardedBy("this")
        private @Nullable Runnable end;

        /** The index that the leader was asked for and has not sent yet. */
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

        /** Sent after the held responses, unless it is a failure: the leader then asks again. */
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

        /** Tells the leader that this node follows it and has its entries up to an index. */
        private AppendEntriesReplyProto success(AppendEntriesReplyProto reply, long matchIndex) {
            return reply.toBuilder()
                    .setResult(AppendResult.SUCCESS)
                    .setMatchIndex(matchIndex)
                    .build();
        }
    }
}
