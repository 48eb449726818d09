package dev.quorumgate.admin.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.admin.service.base.BoundedRpcExecutor;
import dev.quorumgate.admin.service.base.ChunkedOutputStream;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.common.grpc.DefaultDeadlineInterceptor;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.BackupPart;
import dev.quorumgate.proto.admin.SaveBackupRequest;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: a backup reaches the client while using little memory and blocking no network thread on the node, however slow
 * the client is.
 *
 * <p>Method: use real gRPC, with backup sources that the test controls.
 */
class BackupCallsTest {
    private static final long LARGE_BACKUP_BYTES = 200L << 20;
    /** The deadline for RPCs whose caller sets no deadline. */
    private static final Duration DEFAULT_DEADLINE = Duration.ofMillis(500);

    private final AtomicLong written = new AtomicLong();
    private final CompletableFuture<Throwable> writeFailure = new CompletableFuture<>();
    private BackupStub source = (out, allowStale) -> {};
    private final BackupCalls calls = new BackupCalls((out, allowStale) -> {
        source.writeTo(out, allowStale);
        return 0;
    });
    private final BoundedRpcExecutor executor = new BoundedRpcExecutor(new GrpcErrors(() -> "c1"));
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forPort(0)
                .directExecutor()
                .addService(ServerInterceptors.intercept(
                        new AdminServiceGrpc.AdminServiceImplBase() {
                            @Override
                            public void saveBackup(SaveBackupRequest request, StreamObserver<BackupPart> observer) {
                                executor.runLongStreaming(
                                        observer, (timeout, out) -> calls.streamBackup(request.getAllowStale(), out));
                            }
                        },
                        new DefaultDeadlineInterceptor(
                                Map.of(AdminServiceGrpc.getSaveBackupMethod().getFullMethodName(), DEFAULT_DEADLINE),
                                scheduler)))
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        executor.close();
        scheduler.shutdownNow();
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void streamsAllBackupBytes() throws IOException {
        source = (out, allowStale) -> {
            out.write(allowStale ? 1 : 0);
            out.write(new byte[3 * ChunkedOutputStream.CHUNK_BYTES]);
            out.write(new byte[] {7});
        };

        ByteArrayOutputStream received = new ByteArrayOutputStream();
        for (Iterator<BackupPart> parts = saveBackup(true); parts.hasNext(); ) {
            parts.next().getBytes().writeTo(received);
        }

        byte[] bytes = received.toByteArray();
        assertThat(bytes).hasSize(3 * ChunkedOutputStream.CHUNK_BYTES + 2);
        assertThat(List.of(bytes[0], bytes[bytes.length - 1])).containsExactly((byte) 1, (byte) 7);
    }

    @Test
    void appliesBackpressureForSlowClient() {
        source = this::writeLargeBackup;

        Iterator<BackupPart> parts = saveBackup(false);
        long bytes = parts.next().getBytes().size();
        await().during(500, TimeUnit.MILLISECONDS).until(() -> written.get() < LARGE_BACKUP_BYTES / 10);

        while (parts.hasNext()) {
            bytes += parts.next().getBytes().size();
        }
        assertThat(bytes).isEqualTo(LARGE_BACKUP_BYTES);
    }

    @Test
    void abortsOnDisconnectAndServesNextClient() {
        source = this::writeLargeBackup;
        Context.CancellableContext caller = Context.current().withCancellation();
        caller.run(() -> saveBackup(false).next());

        caller.cancel(null);

        assertThat(writeFailure)
                .succeedsWithin(30, TimeUnit.SECONDS)
                .satisfies(
                        failure -> assertThat(failure).isInstanceOf(FlowControlledStream.CallAbandonedException.class));
        source = (out, allowStale) -> out.write(1);
        await().ignoreExceptions()
                .until(() -> saveBackup(false).next().getBytes().size() == 1);
    }

    @Test
    void abortsWhenClientMissesDeadline() {
        source = this::writeLargeBackup;
        Iterator<BackupPart> parts =
                AdminServiceGrpc.newBlockingStub(channel).saveBackup(SaveBackupRequest.getDefaultInstance());
        parts.next();

        assertThat(writeFailure)
                .succeedsWithin(30, TimeUnit.SECONDS)
                .satisfies(
                        failure -> assertThat(failure).isInstanceOf(FlowControlledStream.CallAbandonedException.class));

        source = (out, allowStale) -> out.write(1);
        await().ignoreExceptions()
                .until(() -> saveBackup(false).next().getBytes().size() == 1);
        assertThatThrownBy(() -> parts.forEachRemaining(part -> {}))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        error -> assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
    }

    @Test
    void rejectsConcurrentBackup() {
        source = this::writeLargeBackup;
        Iterator<BackupPart> first = saveBackup(false);
        first.next();

        assertThatThrownBy(() -> saveBackup(false).next())
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refusal -> assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED))
                .hasMessageContaining("already streaming a backup");
    }

    @Test
    void reportsQuorumLossToClient() {
        source = (out, allowStale) -> {
            throw new NoQuorumException("n2 and n3 do not answer", 3, List.of("n2", "n3"));
        };

        assertThatThrownBy(() -> saveBackup(false).next())
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("n2 and n3 do not answer");
    }

    private Iterator<BackupPart> saveBackup(boolean allowStale) {
        return AdminServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .saveBackup(
                        SaveBackupRequest.newBuilder().setAllowStale(allowStale).build());
    }

    private void writeLargeBackup(java.io.OutputStream out, boolean allowStale) throws IOException {
        byte[] chunk = new byte[64 << 10];
        try {
            while (written.addAndGet(chunk.length) <= LARGE_BACKUP_BYTES) {
                out.write(chunk);
            }
        } catch (IOException | RuntimeException e) {
            writeFailure.complete(e);
            throw e;
        }
    }

    private interface BackupStub {
        void writeTo(OutputStream out, boolean allowStale) throws NodeException, IOException, InterruptedException;
    }
}
