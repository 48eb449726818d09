package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.CipherOrder;
import dev.quorumgate.common.tls.MutualTls;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import javax.net.ssl.SSLException;

/**
 * Builds the client and server TLS contexts for gRPC, using the JDK provider. That provider consults the key manager on
 * every handshake, which allows certificate reloads, and passes the engine to the trust manager, which allows host name
 * checks.
 */
final class SslContexts {
    private SslContexts() {}

    /**
     * Returns a server context that validates a client certificate if one is presented. A missing certificate is
     * rejected later, with an error that the client can print; during the handshake, the server could only close the
     * connection.
     */
    static SslContext forServer(RpcTls tls) {
        return build(configureForGrpc(
                        SslContextBuilder.forServer(tls.operators().keyManager()))
                .ciphers(CipherOrder.sortFastestFirst(Http2SecurityUtil.CIPHERS), SupportedCipherSuiteFilter.INSTANCE)
                .trustManager(tls.combinedTrustManager())
                .clientAuth(ClientAuth.OPTIONAL));
    }

    /** Returns the client context with which a member calls other members. */
    static SslContext forClient(RpcTls tls) {
        return forClient(new MutualTls(tls.members().keyManager(), tls.combinedTrustManager()));
    }

    static SslContext forClient(MutualTls tls) {
        return build(configureForGrpc(SslContextBuilder.forClient())
                .keyManager(tls.keyManager())
                .trustManager(tls.trustManager()));
    }

    private static SslContextBuilder configureForGrpc(SslContextBuilder builder) {
        return GrpcSslContexts.configure(builder, SslProvider.JDK);
    }

    private static SslContext build(SslContextBuilder builder) {
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM has no TLS that gRPC can use", e);
        }
    }
}
