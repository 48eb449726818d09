package dev.quorumgate.admin.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorumgate.admin.service.AdminEndpoint;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.gateway.push.PushBatchLimits;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.Label;
import dev.quorumgate.proto.admin.PushBatchReply;
import dev.quorumgate.proto.admin.PushBatchRequest;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: an import needs few calls of bounded size, and each group gets the result that it would get alone.
 *
 * <p>Method: send groups to a real admin service with an in-memory log, and record the calls.
 */
class BatchSenderTest {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final int MESSAGE_BYTES_MAX = 2 << 20;

    private static TestServer server;
    private static RpcChannels channels;
    private static AdminEndpoint admin;
    private static RpcServer adminPort;
    private static ManagedChannel channel;

    private final List<Integer> callSizes = new ArrayList<>();
    private final Map<String, List<PushReply>> replies = new LinkedHashMap<>();
    private BatchSender sender = new BatchSender(this::call, false, TIMEOUT);

    @BeforeAll
    static void start() throws IOException {
        server = TestServer.builder().start();
        channels = new RpcChannels(Optional.empty());
        admin = server.createAdminEndpoint(channels);
        adminPort = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                LocalCallers.EVERYONE,
                MESSAGE_BYTES_MAX,
                List.of(admin.buildServiceDefinition()));
        channel = RpcChannels.open("127.0.0.1:" + adminPort.port(), Optional.empty());
    }

    @AfterAll
    static void stop() {
        channel.shutdownNow();
        adminPort.close();
        admin.close();
        channels.close();
        server.close();
    }

    @BeforeEach
    void clearLog() {
        server.log.clear();
    }

    @Test
    void sendsSmallGroupsInGrowingBatchesAndKeepsTheirOrder() throws IOException {
        List<String> jobs = addGroups(800);
        sender.flush();

        assertThat(callSizes).containsExactly(8, 16, 32, 64, 128, 256, 256, 40);
        assertThat(replies.keySet()).containsExactlyElementsOf(jobs);
        assertThat(server.log.latestView().pushedSeriesCount()).isEqualTo(800);
        assertThat(scrape()).contains("push_time_seconds{instance=\"\",job=\"j799\"} 5\n");
    }

    @Test
    void keepsBatchesSmallIfCallsTakeMuchOfTheTimeout() {
        sender = new BatchSender(this::call, false, Duration.ofNanos(1));

        addGroups(24);

        assertThat(callSizes).containsExactly(8, 8, 8);
    }

    @Test
    void nodeSubmitsWholeBatchBeforeItWaits() {
        server.log.holdCommands();

        CompletableFuture<?> done = CompletableFuture.runAsync(() -> addGroups(8), task -> new Thread(task).start());

        await().until(() -> server.log.pendingCount() == 8);
        assertThat(done).isNotDone();
        server.log.release();
        done.join();
    }

    @Test
    void rejectedGroupsDoNotAffectTheirNeighbours() throws IOException {
        add("first", "# TYPE m gauge\nm 1\n");
        add("malformed", "m one\n");
        add("conflict", "# TYPE m counter\nm 1\n");
        sender.add(
                List.of(push("label", "m 1\n").toBuilder()
                        .addLabels(Label.newBuilder().setName("__x").setValue("1"))
                        .build()),
                result -> replies.put("label", result));
        add("last", "m 2\n");
        sender.flush();

        assertThat(callSizes).containsExactly(5);
        assertThat(statuses()).containsExactly(200, 400, 400, 400, 200);
        assertThat(firstReplyText("malformed")).contains("\"one\"");
        assertThat(firstReplyText("conflict")).containsIgnoringCase("counter");
        assertThat(firstReplyText("label")).isEqualTo("improper label name \"__x\"");
        assertThat(scrape())
                .contains("job=\"first\"", "job=\"last\"")
                .doesNotContain("job=\"malformed", "job=\"conflict");
        assertThat(server.refusals.entries()).isEmpty();
    }

    @Test
    void dryRunChecksEachGroupAndStoresNothing() {
        sender = new BatchSender(this::call, true, TIMEOUT);

        add("good", "m 1\n");
        add("bad", "m one\n");
        sender.flush();

        assertThat(statuses()).containsExactly(200, 400);
        assertThat(server.log.commands()).isEmpty();
    }

    @Test
    void sendsNoPartAfterRejectedPart() throws IOException {
        add("broken", "before 1\n", "m one\n", "after 1\n");
        add("whole", "a 1\n", "b 1\n", "c 1\n");
        add("small", "a 1\n");
        sender.flush();

        assertThat(callSizes).containsExactly(3, 2, 1);
        assertThat(statuses()).containsExactly(200, 400, 200, 200, 200, 200);
        assertThat(scrape()).contains("before{", "c{").doesNotContain("after{");
    }

    @Test
    void limitsBytesPerCallAndRejectsOnlyTheGroupThatExceedsTheMessageSize() {
        for (int i = 0; i < 3; i++) {
            add("large" + i, paddedBody(PushBatchLimits.BYTES_MAX * 2 / 5));
        }
        add("huge", paddedBody(MESSAGE_BYTES_MAX));
        assertThat(replies).as("a full batch is not held back").containsKey("huge");
        add("small", "m 1\n");
        sender.flush();

        assertThat(callSizes).containsExactly(2, 1, 1, 1);
        assertThat(statuses()).containsExactly(200, 200, 200, 0, 200);
        assertThat(firstReplyText("huge")).contains("exceeds maximum size");
    }

    @Test
    void retriesOnlyTheGroupsThatFoundNoSpace() {
        server.log.failAppends(new StoreFullException("full"));
        sender = new BatchSender(
                batch -> {
                    PushBatchReply reply = call(batch);
                    if (callSizes.size() == 1) {
                        server.log.clear();
                    }
                    return reply;
                },
                false,
                TIMEOUT);

        add("bad", "m one\n");
        add("good", "m 1\n");
        sender.flush();

        assertThat(callSizes).containsExactly(2, 1);
        assertThat(statuses()).containsExactly(400, 200);
        assertThat(server.log.latestView().pushedSeriesCount()).isEqualTo(1);
    }

    @Test
    void stopsWithoutLeader() {
        server.log.failAppends(new NotAppendedException("no leader"));
        add("a", "m 1\n");

        assertFails(sender::flush, Status.Code.UNAVAILABLE, "no leader");
        assertThat(replies).isEmpty();
    }

    @Test
    void nodeRejectsBatchBeyondItsLimits() {
        PushRequest large = push("a", paddedBody(PushBatchLimits.BYTES_MAX / 2));

        assertFails(() -> callWithCopies(257, push("a", "m 1\n")), Status.Code.INVALID_ARGUMENT, "257 pushes");
        assertFails(() -> callWithCopies(2, large), Status.Code.INVALID_ARGUMENT, "1048576 bytes");
        assertThat(server.log.commands()).isEmpty();
        assertThat(callWithCopies(1, large).getReplies(0).getStatus()).isEqualTo(200);
    }

    private static void assertFails(ThrowingCallable call, Status.Code code, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(code));
    }

    private PushBatchReply callWithCopies(int count, PushRequest push) {
        return call(PushBatchRequest.newBuilder()
                .addAllPushes(Collections.nCopies(count, push))
                .build());
    }

    private PushBatchReply call(PushBatchRequest batch) {
        callSizes.add(batch.getPushesCount());
        return AdminServiceGrpc.newBlockingStub(channel).pushBatch(batch);
    }

    private List<String> addGroups(int count) {
        List<String> jobs = IntStream.range(0, count).mapToObj(i -> "j" + i).toList();
        jobs.forEach(job -> add(job, "m 1\n"));
        return jobs;
    }

    private void add(String job, String... parts) {
        sender.add(Stream.of(parts).map(body -> push(job, body)).toList(), result -> replies.put(job, result));
    }

    private List<Integer> statuses() {
        return replies.values().stream()
                .flatMap(List::stream)
                .map(PushReply::getStatus)
                .toList();
    }

    private static PushRequest push(String job, String body) {
        return PushRequest.newBuilder()
                .addLabels(Label.newBuilder().setName("job").setValue(job))
                .setBody(ByteString.copyFromUtf8(body))
                .setPushedAtNanos(Duration.ofSeconds(5).toNanos())
                .build();
    }

    private static String paddedBody(int bytes) {
        return "# " + "x".repeat(bytes) + "\nm 1\n";
    }

    private static String scrape() throws IOException {
        return server.get("/metrics").text();
    }

    private String firstReplyText(String job) {
        return Objects.requireNonNull(replies.get(job)).get(0).getText();
    }
}
