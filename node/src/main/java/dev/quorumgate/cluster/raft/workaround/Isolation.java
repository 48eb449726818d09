package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.storage.folder.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Self-fencing: cuts Ratis off from the other members while this node has stepped aside. A leader of Ratis sends heartbeats although its disk hangs, and Ratis
 * has no safe way to keep a node from being elected again. Lost messages are always safe in Raft, and losing them needs no lock and no disk.
 */
final class Isolation implements ServerInterceptor {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Ratis has one hook for the requests of all servers in a process. */
    private static final Map<String, Isolation> BY_SERVER = new ConcurrentHashMap<>();

    private final Status refusal;
    private final BooleanSupplier isAside;

    private Isolation(NodeId self, BooleanSupplier isAside) {
        this.refusal = Status.UNAVAILABLE.withDescription("member " + self + " has stepped aside");
        this.isAside = isAside;
    }

    /** Takes control of the requests that a server sends, and returns the interceptor for those that it receives. */
    static Isolation install(NodeId self, BooleanSupplier isAside) {
        Isolation isolation = new Isolation(self, isAside);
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
        if (isAside.getAsBoolean()) {
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            /** An open stream drops its entries. It cannot be closed here, because Ratis answers on other threads. */
            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto && isAside.getAsBoolean()) {
                    call.request(1);
                } else {
                    super.onMessage(message);
                }
            }
        };
    }
}
