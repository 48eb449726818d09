package dev.quorumgate.admin.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.HealthReply;
import dev.quorumgate.proto.admin.HealthRequest;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Goal: {@code health --wait} succeeds on a healthy cluster, regardless of which endpoint it tries first. */
class HealthCommandTest {
    private final CompletableFuture<Server> serverToStop = new CompletableFuture<>();
    private final Server stopping = startServer((request, observer) -> {
        observer.onError(
                Status.UNAVAILABLE.withDescription("this node is stopping").asRuntimeException());
        serverToStop.join().shutdownNow();
    });
    private final Server healthy = startServer((request, observer) -> {
        observer.onNext(HealthReply.newBuilder()
                .setIndex(7)
                .addMembers(HealthReply.Member.newBuilder().setName("n2").setReached(true))
                .build());
        observer.onCompleted();
    });

    @AfterEach
    void stop() {
        stopping.shutdownNow();
        healthy.shutdownNow();
    }

    @Test
    void triesNextEndpointWhenFirstIsDown() {
        serverToStop.complete(stopping);
        StringWriter out = new StringWriter();

        int code = Cli.run(
                List.of(
                        "health",
                        "--wait=60s",
                        "--endpoints=127.0.0.1:" + stopping.getPort() + ",127.0.0.1:" + healthy.getPort()),
                new PrintWriter(out),
                new PrintWriter(out));

        assertThat(code).as("%s", out).isZero();
        assertThat(out.toString()).contains("n2");
    }

    private static Server startServer(BiConsumer<HealthRequest, StreamObserver<HealthReply>> handler) {
        try {
            return NettyServerBuilder.forPort(0)
                    .addService(new AdminServiceGrpc.AdminServiceImplBase() {
                        @Override
                        public void health(HealthRequest request, StreamObserver<HealthReply> observer) {
                            handler.accept(request, observer);
                        }
                    })
                    .build()
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
