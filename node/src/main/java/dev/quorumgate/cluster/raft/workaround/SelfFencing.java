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
 * Self-fencing: while this node has stepped aside, Ratis sends no request and receives only the log. A leader of Ratis sends heartbeats although its disk hangs, and Ratis
 * has no safe way to keep a node from being elected again. Lost messages are always safe in Raft, and losing them needs no lock and no disk.
 */
final class SelfFencing implements ServerInterceptor {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A quorum may need this copy of the log at any moment. A vote request would only make its candidate wait for this disk. */
    private static final Set<String> REPLICATION = Set.of("appendEntries", "installSnapshot");

    /** Ratis has one hook for the requests of all servers in a process. */
    private static final Map<String, SelfFencing> BY_SERVER = new ConcurrentHashMap<>();

    private final Status refusal;
    private final BooleanSupplier isAside;

    private SelfFencing(NodeId self, BooleanSupplier isAside) {
        this.refusal = Status.UNAVAILABLE.withDescription("member " + self + " " + FencingState.OUT_OF_SERVICE);
        this.isAside = isAside;
    }

    /** Takes control of the requests that a server sends, and returns the interceptor for those that it receives. */
    static SelfFencing install(NodeId self, BooleanSupplier isAside) {
        SelfFencing isolation = new SelfFencing(self, isAside);
        BY_SERVER.put(self.toString(), isolation);
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (sender, receiver, arguments) -> {
            Optional.ofNullable(BY_SERVER.get(sender.toString())).ifPresent(each -> each.beforeSending(arguments[0]));
            return true;
        });
        return isolation;
    }

    /** A sender of entries waits, because Ratis would restart a failed one at once. Ratis interrupts it when the node stops leading. */
    private void beforeSending(Object request) {
        while (isAside.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            if (!(request instanceof AppendEntriesRequestProto)) {
                throw refusal.asRuntimeException();
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (isAside.getAsBoolean()
                && !REPLICATION.contains(call.getMethodDescriptor().getBareMethodName())) {
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
