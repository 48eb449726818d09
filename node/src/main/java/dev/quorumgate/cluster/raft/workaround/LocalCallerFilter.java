package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.common.grpc.LocalCallers;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Applies {@link LocalCallers} to the Raft port. Ratis shades gRPC, so the admin port's filter does not fit. */
final class LocalCallerFilter extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<LocalCallers.Connection> CONNECTION = Attributes.Key.create("local-caller");

    private final LocalCallers callers;

    LocalCallerFilter(LocalCallers callers) {
        this.callers = callers;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        LocalCallers.Connection connection = callers.forConnection(
                transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        return transport.toBuilder().set(CONNECTION, connection).build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<String> rejection =
                Objects.requireNonNull(call.getAttributes().get(CONNECTION)).findRejection();
        if (rejection.isEmpty()) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAUTHENTICATED.withDescription(rejection.get()), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
