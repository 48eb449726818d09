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
 * TLS for both sides of a connection, with the provider of the JDK. It asks the key manager at each handshake, so files can
 * be replaced, and it gives the engine to the trust manager, which can then check host names.
 */
final class SslContexts {
    private SslContexts() {}

    /**
     * For a server. A client certificate must be valid if there is one. A missing certificate is refused later, with an
     * error that the client can show; during the handshake, the server could only close the connection.
     */
    static SslContext server(RpcTls tls) {
        return build(forGrpc(SslContextBuilder.forServer(tls.operators().keys()))
                .ciphers(CipherOrder.fastestFirst(Http2SecurityUtil.CIPHERS), SupportedCipherSuiteFilter.INSTANCE)
                .trustManager(tls.anybody())
                .clientAuth(ClientAuth.OPTIONAL));
    }

    /** For a member that calls other members. */
    static SslContext client(RpcTls tls) {
        return client(new MutualTls(tls.members().keys(), tls.anybody()));
    }

    static SslContext client(MutualTls tls) {
        return build(
                forGrpc(SslContextBuilder.forClient()).keyManager(tls.keys()).trustManager(tls.trust()));
    }

    private static SslContextBuilder forGrpc(SslContextBuilder builder) {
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
