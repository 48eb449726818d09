package dev.quorumgate.admin.service.base;

import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.common.grpc.ForwardingHeader;
import dev.quorumgate.common.grpc.RpcChannels;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/**
 * Runs admin RPCs on the leader or on a named member, and forwards them if that is another node. An RPC is forwarded
 * only one hop: the receiver either runs or rejects it.
 */
public final class CallForwarder {
    /** The timeout for finding a leader that a quorum confirms. Longer than an election. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);

    private static final long RETRY_DELAY_MILLIS = 50;

    private final ClusterAdmin admin;
    private final RpcChannels channels;

    public CallForwarder(ClusterAdmin admin, RpcChannels channels) {
        this.admin = admin;
        this.channels = channels;
    }

    /** Runs an RPC on the given member, which may be the local node. */
    interface MemberCall<R> {
        R run(Member member, boolean isLocal) throws Exception;
    }

    /** Runs a unary RPC on the leader. Retries on the new leader if leadership changes in the meantime. */
    public <Q, A> A callLeader(
            MethodDescriptor<Q, A> method,
            Q request,
            CallDeadline deadline,
            BoundedRpcExecutor.UnaryHandler<A> localHandler)
            throws Exception {
        return runOnLeader(
                deadline,
                (leader, isLocal) ->
                        isLocal ? localHandler.run(deadline) : forwardUnary(leader, method, request, deadline));
    }

    /** Runs a server-streaming RPC on the leader, with the same retries as {@link #callLeader}. */
    public <Q, A> void streamFromLeader(
            MethodDescriptor<Q, A> method,
            Q request,
            CallDeadline deadline,
            FlowControlledStream<A> out,
            BoundedRpcExecutor.StreamingHandler<A> localHandler)
            throws Exception {
        runOnLeader(deadline, (leader, isLocal) -> {
            if (isLocal) {
                localHandler.run(deadline, out);
            } else {
                forwardStreaming(leader, method, request, deadline, out);
            }
            return true;
        });
    }

    /** Runs a unary RPC on the named member, which may be the local node. */
    public <Q, A> A callMember(
            String name,
            MethodDescriptor<Q, A> method,
            Q request,
            CallDeadline deadline,
            BoundedRpcExecutor.UnaryHandler<A> localHandler)
            throws Exception {
        Member member = requireMember(name);
        return member.id().equals(admin.self().id())
                ? localHandler.run(deadline)
                : forwardUnary(member, method, request, deadline);
    }

    public boolean isSelf(String name) {
        return admin.self().name().equals(name);
    }

    public Member requireMember(String name) {
        if (isSelf(name)) {
            return admin.self();
        }
        ClusterConfiguration members = admin.configuration();
        return members.findByName(name).orElseThrow(() -> GrpcErrors.memberNotFound(members, name));
    }

    /** Forwards a unary RPC to another member, and returns the response. */
    public <Q, A> A forwardUnary(Member member, MethodDescriptor<Q, A> method, Q request, CallDeadline deadline)
            throws MemberUnreachableException {
        try {
            return ClientCalls.blockingUnaryCall(forwardingChannel(member), method, toCallOptions(deadline), request);
        } catch (StatusRuntimeException e) {
            throw translateFailure(member, e);
        }
    }

    /** Forwards a server-streaming RPC to another member, and relays the responses to {@code out}. */
    public <Q, A> void forwardStreaming(
            Member member, MethodDescriptor<Q, A> method, Q request, CallDeadline deadline, FlowControlledStream<A> out)
            throws MemberUnreachableException, InterruptedException {
        try {
            Iterator<A> responses = ClientCalls.blockingServerStreamingCall(
                    forwardingChannel(member), method, toCallOptions(deadline), request);
            while (responses.hasNext()) {
                out.send(responses.next());
            }
        } catch (StatusRuntimeException e) {
            throw translateFailure(member, e);
        }
    }

    private <R> R runOnLeader(CallDeadline deadline, MemberCall<R> call) throws Exception {
        boolean isForwarded = ForwardingHeader.isForwarded();
        while (true) {
            Member leader = isForwarded
                    ? admin.leader().orElseThrow(CallForwarder::leaderChangedError)
                    : deadline.await(admin.findConfirmedLeader(deadline.remainingAtMost(LEADER_TIMEOUT)));
            boolean isLocal = leader.id().equals(admin.self().id());
            if (isForwarded && !isLocal) {
                throw leaderChangedError();
            }
            try {
                return call.run(leader, isLocal);
            } catch (NotLeaderException e) {
                if (isForwarded || deadline.isExpired()) {
                    throw e;
                }
            } catch (StatusRuntimeException e) {
                if (!GrpcErrors.isNotLeader(e) || deadline.isExpired()) {
                    throw e;
                }
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_DELAY_MILLIS);
        }
    }

    private Channel forwardingChannel(Member member) {
        return ForwardingHeader.attachTo(
                OperatorIdentity.withOperatorHeaders(channels.channelTo(member.adminAddress())),
                admin.self().id().toString(),
                member.id().toString());
    }

    private static CallOptions toCallOptions(CallDeadline deadline) {
        return CallOptions.DEFAULT.withDeadlineAfter(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
    }

    private static NotLeaderException leaderChangedError() {
        return new NotLeaderException("the leader has changed; try again");
    }

    /**
     * Translates the failure of a forwarded RPC. A connection lost during the RPC is reported as an unknown outcome,
     * and other errors are returned unchanged.
     *
     * @throws MemberUnreachableException if the request was never sent
     */
    private static StatusRuntimeException translateFailure(Member member, StatusRuntimeException failure)
            throws MemberUnreachableException {
        Status status = failure.getStatus();
        // Only local failures have a cause. gRPC uses UNKNOWN if the connection closes during the call.
        boolean isConnectionFailure = status.getCause() != null
                && (status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.UNKNOWN);
        if (!isConnectionFailure) {
            return failure;
        }
        if (!RpcChannels.wasNeverSent(status)) {
            return Status.DEADLINE_EXCEEDED
                    .withDescription("the connection to " + member.name()
                            + " was lost; it is unknown whether the command had an effect")
                    .asRuntimeException();
        }
        throw new MemberUnreachableException(
                member.name(),
                member.adminAddress(),
                member.name() + " at " + member.adminAddress() + " does not respond: " + status.getDescription());
    }
}
