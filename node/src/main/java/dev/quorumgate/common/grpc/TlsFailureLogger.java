package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.HandshakeFailureLogger;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/** Logs outgoing calls that fail because of certificates, since callers treat them like any other failure. */
final class TlsFailureLogger implements ClientInterceptor {
    private final String address;
    private final HandshakeFailureLogger failureLogger;

    TlsFailureLogger(String address, HandshakeFailureLogger failureLogger) {
        this.address = address;
        this.failureLogger = failureLogger;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                if (!status.isOk()) {
                                    logIfTlsFailure(status);
                                }
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }

    private void logIfTlsFailure(Status status) {
        switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED ->
                failureLogger.logOutboundFailure(address, String.valueOf(status.getDescription()));
            default -> {
                if (status.getCause() != null) {
                    failureLogger.logOutboundFailure(address, status.getCause());
                }
            }
        }
    }
}
