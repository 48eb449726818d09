package dev.quorumgate.admin.service.base;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.common.tls.CertificateNames;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.request.Client;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A gRPC interceptor that identifies the operator who made an admin RPC, for the audit log. */
public final class OperatorIdentity implements ServerInterceptor {
    private static final Metadata.Key<byte[]> USER =
            Metadata.Key.of("quorumgate-user-bin", Metadata.BINARY_BYTE_MARSHALLER);
    private static final Metadata.Key<String> SOURCE =
            Metadata.Key.of("quorumgate-source", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Actor> CURRENT = Context.keyWithDefault("operator", Actor.of(List.of(), ""));

    public static Actor current() {
        return CURRENT.get();
    }

    public static Client currentClient() {
        return Client.forOperator(current());
    }

    /** Returns a channel that sends the current operator's identity in the headers of forwarded RPCs. */
    static Channel withOperatorHeaders(Channel channel) {
        Metadata headers = new Metadata();
        headers.put(USER, current().user().getBytes(StandardCharsets.UTF_8));
        headers.put(SOURCE, current().source());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Actor peer = Actor.of(
                peerCertificateNames(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)),
                String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                        .replaceFirst(".*/", ""));
        byte[] user = headers.get(USER);
        // Any caller could forge these headers, so the audit log also names the peer.
        Actor actor = user == null
                ? peer
                : new Actor(
                        new String(user, StandardCharsets.UTF_8),
                        Utf16.truncate(String.valueOf(headers.get(SOURCE)), 100) + " via " + peer.user() + " at "
                                + peer.source());
        return Contexts.interceptCall(Context.current().withValue(CURRENT, actor), call, headers, next);
    }

    private static List<String> peerCertificateNames(@Nullable SSLSession session) {
        try {
            return session == null
                    ? List.of()
                    : CertificateNames.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }
}
