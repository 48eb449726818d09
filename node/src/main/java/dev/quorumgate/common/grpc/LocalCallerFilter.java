package dev.quorumgate.common.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import java.util.Objects;
import java.util.Optional;

/**
 * Applies {@link LocalCallers} to the admin port. Health checks are exempt, or the CLI would skip this node as not
 * ready, and might run the command on another cluster.
 */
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
        String service = String.valueOf(call.getMethodDescriptor().getServiceName());
        Optional<StatusRuntimeException> error = service.equals(HealthGrpc.SERVICE_NAME)
                ? Optional.empty()
                : Objects.requireNonNull(call.getAttributes().get(CONNECTION))
                        .findError(!service.startsWith(ServiceAuthorizer.PEER_SERVICE_PREFIX));
        if (error.isEmpty()) {
            return next.startCall(call, headers);
        }
        call.close(
                error.get().getStatus(),
                Objects.requireNonNullElseGet(error.get().getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
    }
}
