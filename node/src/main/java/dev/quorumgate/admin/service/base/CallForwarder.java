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

/** Runs calls on the leader or on a certain member. A node that receives a forwarded call runs it or refuses it, and never forwards it again. */
public final class CallForwarder {
    /** Time to find a leader that a majority confirms. An election is shorter. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);

    private static final long PAUSE_MILLIS = 50;

    private final ClusterAdmin admin;
    private final RpcChannels channels;

    public CallForwarder(ClusterAdmin admin, RpcChannels channels) {
        this.admin = admin;
        this.channels = channels;
    }

    /** Runs a call here or on another node. */
    interface Place<R> {
        R run(Member member, boolean isHere) throws Exception;
    }

    /** Runs a call on the leader. If the leader changes in the meantime, the new one gets the call. */
    public <Q, A> A byLeader(
            MethodDescriptor<Q, A> method, Q request, CallDeadline deadline, BoundedRpcExecutor.Work<A> here)
            throws Exception {
        return atLeader(
                deadline, (leader, isHere) -> isHere ? here.run(deadline) : call(leader, method, request, deadline));
    }

    /** Like {@link #byLeader}, for calls with several responses. */
    public <Q, A> void streamedByLeader(
            MethodDescriptor<Q, A> method,
            Q request,
            CallDeadline deadline,
            FlowControlledStream<A> out,
            BoundedRpcExecutor.StreamingWork<A> here)
            throws Exception {
        atLeader(deadline, (leader, isHere) -> {
            if (isHere) {
                here.run(deadline, out);
            } else {
                pipe(leader, method, request, deadline, out);
            }
            return true;
        });
    }

    /** Runs a call on the member of this name. */
    public <Q, A> A by(
            String name,
            MethodDescriptor<Q, A> method,
            Q request,
            CallDeadline deadline,
            BoundedRpcExecutor.Work<A> here)
            throws Exception {
        Member member = member(name);
        return member.id().equals(admin.self().id()) ? here.run(deadline) : call(member, method, request, deadline);
    }

    public boolean isSelf(String name) {
        return admin.self().name().equals(name);
    }

    public Member member(String name) {
        if (isSelf(name)) {
            return admin.self();
        }
        ClusterConfiguration members = admin.configuration();
        return members.named(name).orElseThrow(() -> GrpcErrors.noMember(members, name));
    }

    /** Runs a call on another member. */
    public <Q, A> A call(Member member, MethodDescriptor<Q, A> method, Q request, CallDeadline deadline)
            throws MemberUnreachableException {
        try {
            return ClientCalls.blockingUnaryCall(channel(member), method, options(deadline), request);
        } catch (StatusRuntimeException e) {
            throw error(member, e);
        }
    }

    /** Runs a call on another member and forwards its answers. */
    public <Q, A> void pipe(
            Member member, MethodDescriptor<Q, A> method, Q request, CallDeadline deadline, FlowControlledStream<A> out)
            throws MemberUnreachableException, InterruptedException {
        try {
            Iterator<A> responses =
                    ClientCalls.blockingServerStreamingCall(channel(member), method, options(deadline), request);
            while (responses.hasNext()) {
                out.send(responses.next());
            }
        } catch (StatusRuntimeException e) {
            throw error(member, e);
        }
    }

    private <R> R atLeader(CallDeadline deadline, Place<R> work) throws Exception {
        boolean isForwarded = ForwardingHeader.isForwarded();
        while (true) {
            Member leader = isForwarded
                    ? admin.leader().orElseThrow(CallForwarder::changed)
                    : deadline.await(admin.confirmedLeader(deadline.upTo(LEADER_TIMEOUT)));
            boolean isHere = leader.id().equals(admin.self().id());
            if (isForwarded && !isHere) {
                throw changed();
            }
            try {
                return work.run(leader, isHere);
            } catch (NotLeaderException e) {
                if (isForwarded || deadline.isOver()) {
                    throw e;
                }
            } catch (StatusRuntimeException e) {
                if (!GrpcErrors.isNotLeader(e) || deadline.isOver()) {
                    throw e;
                }
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private Channel channel(Member member) {
        return ForwardingHeader.marking(
                OperatorIdentity.naming(channels.to(member.adminAddress())),
                admin.self().id().toString(),
                member.id().toString());
    }

    private static CallOptions options(CallDeadline deadline) {
        return CallOptions.DEFAULT.withDeadlineAfter(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
    }

    private static NotLeaderException changed() {
        return new NotLeaderException("the leader has changed; try again");
    }

    /** The error of another member. If the member was not reached, or the connection broke during the call, the text says so. */
    private static StatusRuntimeException error(Member member, StatusRuntimeException failure)
            throws MemberUnreachableException {
        Status status = failure.getStatus();
        // Only failures on this side have a cause. gRPC uses UNKNOWN if the connection is closed during the call.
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
