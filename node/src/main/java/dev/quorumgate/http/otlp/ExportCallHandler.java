package dev.quorumgate.http.otlp;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.http.auth.RequestAuthenticator;
import dev.quorumgate.http.server.QueuedRequest;
import dev.quorumgate.http.server.TrustedProxies;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles OTLP metrics exports over gRPC. The request message is read only after the client is authorized and the call
 * has a permit from the push queue.
 */
final class ExportCallHandler implements ServerCallHandler<InputStream, ExportMetricsServiceResponse> {
    private static final Logger logger = LoggerFactory.getLogger(ExportCallHandler.class);

    private static final Metadata.Key<String> AUTHORIZATION = asciiHeaderKey("authorization");
    private static final Metadata.Key<String> IDEMPOTENCY_KEY = asciiHeaderKey("idempotency-key");
    private static final Metadata.Key<String> FORWARDED_FOR = asciiHeaderKey("x-forwarded-for");

    private final OtlpReceiver receiver;
    private final RequestAuthenticator authenticator;
    private final TrustedProxies proxies;
    private final Executor executor;

    ExportCallHandler(
            OtlpReceiver receiver, RequestAuthenticator authenticator, TrustedProxies proxies, Executor executor) {
        this.receiver = receiver;
        this.authenticator = authenticator;
        this.proxies = proxies;
        this.executor = executor;
    }

    private static Metadata.Key<String> asciiHeaderKey(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    @Override
    public ServerCall.Listener<InputStream> startCall(
            ServerCall<InputStream, ExportMetricsServiceResponse> call, Metadata headers) {
        InboundMessage message = InboundMessage.CURRENT.get();
        InetSocketAddress source = resolveClientAddress(call, headers);
        String idempotencyKey = Objects.requireNonNullElse(headers.get(IDEMPOTENCY_KEY), "");
        QueuedRequest ticket = message.ticket();
        CompletableFuture<RequestAuthenticator.Decision> authDecision = authenticator.authenticate(
                /* proxyUsers= */ List.of(),
                headers.get(AUTHORIZATION),
                source.getAddress()::getHostAddress,
                () -> findClientCertificate(call),
                /* isWrite= */ true);
        CompletableFuture<Void> permit = new CompletableFuture<>();
        CompletableFuture<ExportMetricsServiceResponse> response = permit.thenCompose(unused -> authDecision)
                .thenCompose(decision -> storeExport(
                        requireAuthenticatedClient(decision, source, idempotencyKey, call, ticket),
                        message.toRawBody(() -> call.request(1))))
                .thenApply(OtlpReceiver::toResponse);
        Futures.whenDone(response, (reply, failure) -> {
            ticket.close();
            respond(call, reply, failure);
        });
        ticket.enqueue(
                authDecision.thenApply(decision -> decision.denial().isEmpty()),
                message::reserveMemory,
                () -> permit.complete(null));
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(InputStream bytes) {
                message.readFrom(bytes);
            }

            @Override
            public void onHalfClose() {
                message.failUnlessReceived("the call has no request");
            }
        };
    }

    private CompletableFuture<ExportResult> storeExport(Client client, RawBody body) {
        return receiver.storeExport(client, OtlpEncoding.PROTOBUF, body).exceptionallyCompose(failure -> {
            if (Futures.unwrap(failure) instanceof RequestException refusal) {
                RequestException sent = AccessControl.challengeIfUnauthenticated(refusal, client.userNames());
                if (sent.reason() == RefusalReason.UNAUTHORIZED) {
                    receiver.service().recordRefusal(client, sent);
                    throw Status.UNAUTHENTICATED
                            .withDescription(ControlCharacters.escape(sent.message()))
                            .asRuntimeException();
                }
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    private Client requireAuthenticatedClient(
            RequestAuthenticator.Decision decision,
            InetSocketAddress source,
            String idempotencyKey,
            ServerCall<?, ?> call,
            QueuedRequest ticket) {
        Client client = new Client(
                false,
                decision.userNames(),
                decision.hasOldPassword(),
                Actor.of(decision.userNames(), source.getAddress().getHostAddress() + ":" + source.getPort()),
                RequestLine.ofGrpc(call.getMethodDescriptor().getFullMethodName()),
                Client.hashIdempotencyKey(idempotencyKey),
                ticket::waitTimes,
                call::isCancelled,
                executor);
        decision.denial().ifPresent(denial -> {
            // gRPC has no challenge, so a client without credentials does not retry with them.
            denial.listedReason()
                    .ifPresent(reason -> receiver.service()
                            .recordRefusal(client, new RequestException(RefusalReason.UNAUTHORIZED, reason)));
            Status status = denial.status() == RefusalReason.UNAUTHORIZED.status()
                    ? Status.UNAUTHENTICATED
                    : Status.UNAVAILABLE;
            throw status.withDescription(denial.message()).asRuntimeException();
        });
        return client;
    }

    private InetSocketAddress resolveClientAddress(ServerCall<?, ?> call, Metadata headers) {
        InetSocketAddress peer =
                (InetSocketAddress) Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        List<String> hops = new ArrayList<>();
        Optional.ofNullable(headers.getAll(FORWARDED_FOR)).ifPresent(values -> values.forEach(hops::add));
        InetAddress client = proxies.resolveClientAddress(peer.getAddress(), hops);
        return client.equals(peer.getAddress()) ? peer : new InetSocketAddress(client, 0);
    }

    private static Optional<X509Certificate> findClientCertificate(ServerCall<?, ?> call) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null ? Optional.empty() : Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    private static void respond(
            ServerCall<InputStream, ExportMetricsServiceResponse> call,
            @Nullable ExportMetricsServiceResponse response,
            @Nullable Throwable failure) {
        if (failure == null) {
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
        }
        call.close(failure == null ? Status.OK : toGrpcStatus(Futures.unwrap(failure)), new Metadata());
    }

    /**
     * Maps an export failure to a gRPC status. Temporary failures become UNAVAILABLE, which SDKs retry.
     * RESOURCE_EXHAUSTED is avoided because some SDKs retry it too, which is futile for an oversized export.
     */
    private static Status toGrpcStatus(Throwable failure) {
        if (failure instanceof RequestException refusal) {
            Status status = refusal.reason().isTemporary()
                    ? Status.UNAVAILABLE
                    : refusal.reason() == RefusalReason.FORBIDDEN ? Status.PERMISSION_DENIED : Status.INVALID_ARGUMENT;
            return status.withDescription(ControlCharacters.escape(refusal.message()));
        }
        if (failure instanceof StatusRuntimeException statusException) {
            return statusException.getStatus();
        }
        logger.error("internal error while handling an export; please report this", failure);
        return Status.UNAVAILABLE.withDescription("internal error; see this node's log for details");
    }
}
