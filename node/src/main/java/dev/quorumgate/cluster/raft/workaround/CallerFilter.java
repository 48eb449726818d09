package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.RatisTls;
import dev.quorumgate.common.grpc.LocalCallers;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects calls to the Raft port from unauthorized clients. Ratis shades gRPC, so the admin port's filters cannot be
 * reused.
 */
final class CallerFilter extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Caller> CALLER = Attributes.Key.create("quorumgate-caller");

    private final Function<Attributes, Caller> identify;

    private interface Caller {
        Optional<String> findRejection();
    }

    private CallerFilter(Function<Attributes, Caller> identify) {
        this.identify = identify;
    }

    /** Returns a filter for a plaintext port on a loopback address. */
    static CallerFilter of(LocalCallers callers) {
        return new CallerFilter(transport -> callers.forConnection(
                        transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))
                ::findRejection);
    }

    /** Returns a filter that validates the certificate once for each connection, including a resumed session. */
    static CallerFilter of(RatisTls tls) {
        return new CallerFilter(transport -> {
            Optional<String> rejection =
                    tls.findRejection(Objects.requireNonNull(transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
            return () -> rejection;
        });
    }

    void install(ServerBuilder<?> builder) {
        builder.addTransportFilter(this).intercept(this);
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        return transport.toBuilder().set(CALLER, identify.apply(transport)).build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<String> rejection =
                Objects.requireNonNull(call.getAttributes().get(CALLER)).findRejection();
        if (rejection.isEmpty()) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAUTHENTICATED.withDescription(rejection.get()), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
