package dev.quorumgate.cluster.peer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.proto.peer.CurrentTermReply;
import dev.quorumgate.proto.peer.CurrentTermRequest;
import dev.quorumgate.proto.peer.PeerServiceGrpc;
import dev.quorumgate.proto.peer.ReportRequest;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class PeerClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final CompletableFuture<StreamObserver<?>> receivedCall = new CompletableFuture<>();

    @Test
    void reportRequestSurvivesCallerCancellation() throws Exception {
        assertSurvivesCancellation((client, peer) -> client.fetchReport(peer, 0, TIMEOUT));
    }

    /** One quorum check serves all waiting reads, and may start on the thread of a read that is finishing. */
    @Test
    void quorumCheckSurvivesCallerCancellation() throws Exception {
        assertSurvivesCancellation((client, peer) -> client.currentTerm(peer, TIMEOUT));
    }

    private void assertSurvivesCancellation(BiFunction<PeerClient, Member, CompletableFuture<?>> rpc) throws Exception {
        PeerServiceGrpc.PeerServiceImplBase node = new PeerServiceGrpc.PeerServiceImplBase() {
            @Override
            public void report(ReportRequest request, StreamObserver<dev.quorumgate.proto.admin.NodeReport> observer) {
                receivedCall.complete(observer);
            }

            @Override
            public void currentTerm(CurrentTermRequest request, StreamObserver<CurrentTermReply> observer) {
                receivedCall.complete(observer);
            }
        };
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (RpcServer server = RpcServer.start(
                        address, Optional.empty(), LocalCallers.EVERYONE, 1 << 20, List.of(node.bindService()));
                RpcChannels channels = new RpcChannels(Optional.empty())) {
            PeerClient client = new PeerClient(() -> "a cluster", channels);
            Member peer = new Member("n2", "127.0.0.1", 1, server.port());
            Context.CancellableContext call = Context.current().withCancellation();

            CompletableFuture<?> response = call.call(() -> rpc.apply(client, peer));
            StreamObserver<?> observer = receivedCall.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            call.cancel(null);
            observer.onError(Status.NOT_FOUND.asRuntimeException());

            assertThatThrownBy(() -> response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("NOT_FOUND");
        }
    }
}
