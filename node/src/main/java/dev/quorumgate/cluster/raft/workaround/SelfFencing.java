package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Enforces self-fencing, which the manual calls stepping aside: while this node is fenced, Ratis sends no requests, and
 * receives only log entries and snapshots. A Ratis leader keeps sending heartbeats even if its disk hangs, and Ratis
 * has no safe way to prevent a node's reelection. Dropping messages is always safe in Raft, and needs neither a lock
 * nor the disk.
 *
 * <p>We do not use Ratis's {@code pause} to keep a node from leading, because it leaves a candidate that never starts
 * an election.
 */
final class SelfFencing implements ServerInterceptor {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The RPCs that a fenced node still accepts, because a quorum may need its log replica at any moment. A vote
     * request would only make the candidate wait for this node's disk.
     */
    private static final Set<String> REPLICATION_METHODS = Set.of("appendEntries", "installSnapshot");

    /** The instances by server ID, because all Ratis servers in a process share one hook for outgoing requests. */
    private static final Map<String, SelfFencing> BY_SERVER = new ConcurrentHashMap<>();

    private final Status fencedStatus;
    private final BooleanSupplier isFenced;

    private SelfFencing(NodeId self, BooleanSupplier isFenced) {
        this.fencedStatus = Status.UNAVAILABLE.withDescription("member " + self + " " + FencingState.OUT_OF_SERVICE);
        this.isFenced = isFenced;
    }

    /** Hooks into a server's outgoing requests, and returns the interceptor for its incoming requests. */
    static SelfFencing install(NodeId self, BooleanSupplier isFenced) {
        SelfFencing fencing = new SelfFencing(self, isFenced);
        BY_SERVER.put(self.toString(), fencing);
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (sender, receiver, arguments) -> {
            Optional.ofNullable(BY_SERVER.get(sender.toString()))
                    .ifPresent(each -> each.onOutgoingRequest(arguments[0]));
            return true;
        });
        return fencing;
    }

    /**
     * Fails or blocks an outgoing request while this node is fenced. AppendEntries requests block, because Ratis would
     * immediately restart a failed log appender. Ratis interrupts the appender when the node loses leadership.
     */
    private void onOutgoingRequest(Object request) {
        while (isFenced.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            if (!(request instanceof AppendEntriesRequestProto)) {
                throw fencedStatus.asRuntimeException();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (isFenced.getAsBoolean()
                && !REPLICATION_METHODS.contains(call.getMethodDescriptor().getBareMethodName())) {
            call.close(fencedStatus, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
