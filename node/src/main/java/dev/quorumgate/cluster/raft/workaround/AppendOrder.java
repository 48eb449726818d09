package dev.quorumgate.cluster.raft.workaround;

import com.google.common.util.concurrent.Monitor;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other requests from overtaking entries that a follower has accepted (RATIS-2644). Ratis 3.3.0 checks an append
 * under its server lock, but adds the entries to the log afterwards: up to an election timeout later, if it first has
 * to end its own candidacy. In between, it could vote for a candidate that lacks the entries and still acknowledge
 * them, or accept entries of the next leader, which the late ones then overwrite.
 *
 * <p>A <em>log change</em> is a request with entries or with a snapshot chunk. It never runs together with a request
 * that could {@linkplain #overtakes overtake} it. All other requests run concurrently, because Ratis can take as long
 * to respond to a vote, and a new leader must not wait for that. An append ends when its entries are in the log's
 * cache, on which votes are decided, so it never waits for the disk here.
 *
 * <p>The node's election timeout needs no ordering: Ratis suspends the timer from the check until the entries are on
 * disk. A vote would start a new timer, which is why even the votes of the same term are ordered.
 *
 * <p>Remove this class when Ratis checks and appends atomically. The upstream fix only corrects the response.
 */
final class AppendOrder implements ServerInterceptor {
    private final Monitor monitor = new Monitor();
    private final List<Object> running = new ArrayList<>();

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        boolean isUnary = call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            /** gRPC handles the request of a unary call only when the client has closed its side. */
            private @Nullable Q unaryRequest;

            @Override
            public void onMessage(Q request) {
                if (isUnary) {
                    unaryRequest = request;
                    super.onMessage(request);
                } else {
                    runInOrder(request, () -> super.onMessage(request));
                }
            }

            @Override
            public void onHalfClose() {
                if (unaryRequest == null) {
                    super.onHalfClose();
                } else {
                    runInOrder(unaryRequest, super::onHalfClose);
                }
            }
        };
    }

    private void runInOrder(Object request, Runnable handler) {
        monitor.enterWhenUninterruptibly(monitor.newGuard(
                () -> running.stream().noneMatch(other -> overtakes(request, other) || overtakes(other, request))));
        running.add(request);
        monitor.leave();
        try {
            handler.run();
        } finally {
            monitor.enter();
            running.remove(request);
            monitor.leave();
        }
    }

    /** Returns whether {@code other} is a log change, and {@code request} could invalidate its check. */
    private static boolean overtakes(Object request, Object other) {
        if (other instanceof InstallSnapshotRequestProto chunk) {
            return overtakesLogChange(request, chunk.getLeaderTerm());
        }
        return other instanceof AppendEntriesRequestProto append
                && append.getEntriesCount() > 0
                && overtakesLogChange(request, append.getLeaderTerm());
    }

    private static boolean overtakesLogChange(Object request, long term) {
        if (request instanceof RequestVoteRequestProto vote) {
            return !vote.getPreVote() && vote.getCandidateTerm() >= term;
        }
        if (request instanceof AppendEntriesRequestProto append) {
            // A later leader's heartbeat can commit an entry that the log change would replace.
            return append.getEntriesCount() > 0 || append.getLeaderTerm() > term;
        }
        return request instanceof InstallSnapshotRequestProto || request instanceof StartLeaderElectionRequestProto;
    }
}
