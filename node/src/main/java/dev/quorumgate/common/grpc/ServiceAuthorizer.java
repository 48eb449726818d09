package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.HandshakeFailureLogger;
import dev.quorumgate.common.tls.PeerTrustManager;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes gRPC calls by client certificate. Only members may call the peer services; operators and members may call
 * all other services. The caller's role is determined once per connection.
 */
final class ServiceAuthorizer {
    static final String PEER_SERVICE_PREFIX = "quorumgate.peer.";
    private static final Attributes.Key<CallerRole> CALLER = Attributes.Key.create("quorumgate-caller");

    private final PeerTrustManager memberTrust;
    private final PeerTrustManager operatorTrust;
    private final HandshakeFailureLogger failureLogger;

    private enum CallerRole {
        NOBODY,
        STRANGER,
        OPERATOR,
        MEMBER
    }

    ServiceAuthorizer(RpcTls tls, HandshakeFailureLogger failureLogger) {
        this.memberTrust = tls.members().trustManager();
        this.operatorTrust = tls.combinedTrustManager();
        this.failureLogger = failureLogger;
    }

    ServerTransportFilter newTransportFilter() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                return attributes.toBuilder()
                        .set(CALLER, authenticate(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)))
                        .build();
            }
        };
    }

    ServerInterceptor newCallInterceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Status status = authorize(
                        call.getAttributes().get(CALLER),
                        call.getMethodDescriptor().getFullMethodName());
                if (status.isOk()) {
                    return next.startCall(call, headers);
                }
                failureLogger.logInboundFailure(
                        LoggingTlsNegotiator.PORT_NAME,
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                        String.valueOf(status.getDescription()));
                call.close(status, new Metadata());
                return new ServerCall.Listener<>() {};
            }
        };
    }

    private static Status authorize(@Nullable CallerRole caller, String method) {
        if (caller == null || caller == CallerRole.NOBODY) {
            return Status.UNAUTHENTICATED.withDescription(
                    "this port needs a client certificate; run the command with --tls-dir, or --tls-cert-file and --tls-key-file");
        }
        if (caller == CallerRole.STRANGER) {
            return Status.UNAUTHENTICATED.withDescription(
                    "the client certificate has expired, or its CA is no longer trusted");
        }
        if (caller == CallerRole.OPERATOR && method.startsWith(PEER_SERVICE_PREFIX)) {
            return Status.PERMISSION_DENIED.withDescription(
                    "the client certificate belongs to an operator, and " + method + " is for members");
        }
        return Status.OK;
    }

    private CallerRole authenticate(@Nullable SSLSession session) {
        if (session == null || !hasClientCertificate(session)) {
            return CallerRole.NOBODY;
        }
        if (memberTrust.trustsClientOf(session)) {
            return CallerRole.MEMBER;
        }
        return operatorTrust.trustsClientOf(session) ? CallerRole.OPERATOR : CallerRole.STRANGER;
    }

    private static boolean hasClientCertificate(SSLSession session) {
        try {
            return session.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }
}
