package dev.quorumgate.admin.service.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.BackupPart;
import dev.quorumgate.proto.admin.SaveBackupRequest;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: no kind of RPC can starve other RPCs.
 *
 * <p>Method: use real gRPC, with calls that block until the test releases them.
 */
class BoundedRpcExecutorTest {
    private static final int LONG_CALLS = 4;

    private final BoundedRpcExecutor executor = new BoundedRpcExecutor(new GrpcErrors(() -> "c1"));
    private final CountDownLatch release = new CountDownLatch(1);
    private final AtomicInteger startedCalls = new AtomicInteger();
    private final AtomicInteger completedCalls = new AtomicInteger();
    private BoundedRpcExecutor.UnaryHandler<StatusReply> status = timeout -> StatusReply.getDefaultInstance();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forPort(0)
                .directExecutor()
                .addService(new AdminServiceGrpc.AdminServiceImplBase() {
                    @Override
                    public void saveBackup(SaveBackupRequest request, StreamObserver<BackupPart> observer) {
                        executor.runLongStreaming(observer, (timeout, out) -> {
                            startedCalls.incrementAndGet();
                            release.await();
                        });
                    }

                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusReply> observer) {
                        executor.runUnary(observer, timeout -> status.run(timeout));
                    }
                })
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        release.countDown();
        executor.close();
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void longCallsDoNotBlockShortCalls() {
        for (int i = 0; i < 40; i++) {
            saveBackup();
        }

        await().until(() -> startedCalls.get() == LONG_CALLS && completedCalls.get() == 40 - LONG_CALLS);
        assertThat(callStatus()).isEqualTo(Status.Code.OK);
        release.countDown();
        await().until(() -> completedCalls.get() == 40);
        saveBackup();
        await().until(() -> startedCalls.get() == LONG_CALLS + 1);
    }

    @Test
    void returnsInternalWhenHandlerThrowsError() {
        status = timeout -> {
            throw new NoClassDefFoundError("of a jar that was exchanged while the node runs");
        };

        assertThat(callStatus()).isEqualTo(Status.Code.INTERNAL);
    }

    private Status.Code callStatus() {
        try {
            AdminServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    private void saveBackup() {
        AdminServiceGrpc.newStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .saveBackup(SaveBackupRequest.getDefaultInstance(), new StreamObserver<>() {
                    @Override
                    public void onNext(BackupPart part) {}

                    @Override
                    public void onError(Throwable failure) {
                        completedCalls.incrementAndGet();
                    }

                    @Override
                    public void onCompleted() {
                        completedCalls.incrementAndGet();
                    }
                });
    }
}
