package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.CipherOrder;
import dev.quorumgate.common.tls.MutualTls;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.DelegatingSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.internal.tcnative.SSL;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Builds the client and server TLS contexts for gRPC. Both engines consult the key manager on every handshake, which
 * allows certificate reloads, and pass the engine to the trust manager, which allows host name checks.
 */
final class SslContexts {
    private SslContexts() {}

    /**
     * Returns a server context that validates a client certificate if one is presented. A missing certificate is
     * rejected later, with an error that the client can print; during the handshake, the server could only close the
     * connection.
     */
    static SslContext forServer(RpcTls tls) {
        return withoutResumption(build(configureForGrpc(
                        SslContextBuilder.forServer(tls.operators().keyManager()), tls.allowsNativeEngine())
                .ciphers(CipherOrder.sortFastestFirst(Http2SecurityUtil.CIPHERS), SupportedCipherSuiteFilter.INSTANCE)
                .trustManager(tls.combinedTrustManager())
                .clientAuth(ClientAuth.OPTIONAL)));
    }

    /**
     * Does for BoringSSL what the trust manager does for the JDK, so that each connection presents a current
     * certificate.
     */
    private static SslContext withoutResumption(SslContext context) {
        if (!(context.sessionContext() instanceof OpenSslSessionContext sessions)) {
            return context;
        }
        sessions.setSessionCacheEnabled(false);
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSL.setOptions(((ReferenceCountedOpenSslEngine) engine).sslPointer(), SSL.SSL_OP_NO_TICKET);
            }
        };
    }

    /** Returns the client context with which a member calls other members. */
    static SslContext forClient(RpcTls tls) {
        return forClient(
                new MutualTls(tls.members().keyManager(), tls.combinedTrustManager(), tls.allowsNativeEngine()));
    }

    static SslContext forClient(MutualTls tls) {
        return build(configureForGrpc(SslContextBuilder.forClient(), tls.allowsNativeEngine())
                .keyManager(tls.keyManager())
                .trustManager(tls.trustManager()));
    }

    private static SslContextBuilder configureForGrpc(SslContextBuilder builder, boolean allowsNativeEngine) {
        return GrpcSslContexts.configure(
                builder, allowsNativeEngine && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK);
    }

    private static SslContext build(SslContextBuilder builder) {
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM has no TLS that gRPC can use", e);
        }
    }
}
