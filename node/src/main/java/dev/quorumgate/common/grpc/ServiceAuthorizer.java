package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.HandshakeFailureLogger;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes gRPC calls by client certificate. Only members may call the peer services; operators and members may call
 * all other services. The caller's role is determined once per connection.
 */
final class ServiceAuthorizer {
    private static final String OF_MEMBERS = "quorumgate.peer.";
    private static final Attributes.Key<Caller> CALLER = Attributes.Key.create("quorumgate-caller");

    private final X509ExtendedTrustManager members;
    private final X509ExtendedTrustManager operators;
    private final HandshakeFailureLogger refusals;

    private enum Caller {
        NOBODY,
        STRANGER,
        OPERATOR,
        MEMBER
    }

    ServiceAuthorizer(RpcTls tls, HandshakeFailureLogger refusals) {
        this.members = tls.members().trust();
        this.operators = tls.anybody();
        this.refusals = refusals;
    }

    ServerTransportFilter perConnection() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                return attributes.toBuilder()
                        .set(CALLER, caller(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)))
                        .build();
            }
        };
    }

    ServerInterceptor perCall() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Status refusal = refusal(
                        call.getAttributes().get(CALLER),
                        call.getMethodDescriptor().getFullMethodName());
                if (refusal.isOk()) {
                    return next.startCall(call, headers);
                }
                refusals.ofCaller(
                        LoggingTlsNegotiator.PORT,
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                        String.valueOf(refusal.getDescription()));
                call.close(refusal, new Metadata());
                return new ServerCall.Listener<>() {};
            }
        };
    }

    private static Status refusal(@Nullable Caller caller, String method) {
        if (caller == null || caller == Caller.NOBODY) {
            return Status.UNAUTHENTICATED.withDescription(
                    "this port needs a client certificate; run the command with --tls-dir, or --tls-cert-file and --tls-key-file");
        }
        if (caller == Caller.STRANGER) {
            return Status.UNAUTHENTICATED.withDescription(
                    "the client certificate has expired, or its CA is no longer trusted");
        }
        if (caller == Caller.OPERATOR && method.startsWith(OF_MEMBERS)) {
            return Status.PERMISSION_DENIED.withDescription(
                    "the client certificate belongs to an operator, and " + method + " is for members");
        }
        return Status.OK;
    }

    /**
     * Determines a client's role from its certificate. The certificate is validated again, because a resumed TLS
     * session may be hours old.
     */
    private Caller caller(@Nullable SSLSession session) {
        if (session == null) {
            return Caller.NOBODY;
        }
        X509Certificate[] chain;
        try {
            Certificate[] shown = session.getPeerCertificates();
            chain = Arrays.copyOf(shown, shown.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException e) {
            return Caller.NOBODY;
        }
        if (isGood(members, chain)) {
            return Caller.MEMBER;
        }
        return isGood(operators, chain) ? Caller.OPERATOR : Caller.STRANGER;
    }

    private static boolean isGood(X509ExtendedTrustManager trust, X509Certificate[] chain) {
        try {
            trust.checkClientTrusted(chain, "UNKNOWN");
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }
}
