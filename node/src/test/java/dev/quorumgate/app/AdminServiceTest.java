package dev.quorumgate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorumgate.FreePorts;
import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.app.lifecycle.ShutdownHook;
import dev.quorumgate.app.lifecycle.Supervisor;
import dev.quorumgate.common.grpc.ForwardingHeader;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.CreateSnapshotRequest;
import dev.quorumgate.proto.admin.DeleteGroupsRequest;
import dev.quorumgate.proto.admin.GetGroupRequest;
import dev.quorumgate.proto.admin.GroupSummary;
import dev.quorumgate.proto.admin.HealthReply;
import dev.quorumgate.proto.admin.HealthRequest;
import dev.quorumgate.proto.admin.Label;
import dev.quorumgate.proto.admin.ListGroupsRequest;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.proto.admin.Refusal;
import dev.quorumgate.proto.admin.RemoveMemberRequest;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import dev.quorumgate.proto.admin.TopReply;
import dev.quorumgate.proto.admin.TopRequest;
import dev.quorumgate.proto.admin.TransferLeadershipRequest;
import dev.quorumgate.proto.admin.VerifyReply;
import dev.quorumgate.proto.admin.VerifyRequest;
import dev.quorumgate.proto.admin.WipeRequest;
import dev.quorumgate.proto.peer.CurrentTermRequest;
import dev.quorumgate.proto.peer.DigestsRequest;
import dev.quorumgate.proto.peer.IsMemberRequest;
import dev.quorumgate.proto.peer.MarkRequest;
import dev.quorumgate.proto.peer.PeerServiceGrpc;
import dev.quorumgate.proto.peer.ProposeRequest;
import dev.quorumgate.proto.peer.ReadIndexRequest;
import dev.quorumgate.proto.peer.ReportRequest;
import dev.quorumgate.proto.peer.TellRemovedRequest;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.StatusProto;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: the admin service behaves as {@code admin.proto} specifies.
 *
 * <p>Method: send RPCs to a complete single-node cluster.
 */
@Tag("slow")
class AdminServiceTest {
    @TempDir
    static Path temp;

    private static NodeAssembly node;
    private static RpcChannels channels;
    private static Channel channel;
    private static String endpoint;

    @BeforeAll
    static void startNode() throws Exception {
        List<Integer> ports = List.of(FreePorts.allocate(), FreePorts.allocate(), FreePorts.allocate());
        node = new NodeAssembly(
                NodeConfigReader.read(
                        List.of(
                                "--web.listen-address=127.0.0.1:" + ports.get(0),
                                "--cluster.listen-address=127.0.0.1:" + ports.get(1),
                                "--admin.listen-address=127.0.0.1:" + ports.get(2),
                                "--storage.path=" + temp.resolve("data")),
                        Map.of()),
                new Supervisor(),
                new ShutdownHook());
        node.start();
        channels = new RpcChannels(Optional.empty());
        endpoint = "127.0.0.1:" + ports.get(2);
        channel = channels.channelTo(endpoint);
    }

    @AfterAll
    static void stopNode() {
        channels.close();
        node.close();
    }

    @Test
    void supportsGrpcReflectionAndHealthChecks() throws Exception {
        assertThat(listServices())
                .contains(
                        "quorumgate.admin.v1.AdminService", "quorumgate.peer.v1.PeerService", "grpc.health.v1.Health");
        for (String service : List.of("", "quorumgate.admin.v1.AdminService", "quorumgate.readiness")) {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(checkHealth(service)).isEqualTo(ServingStatus.SERVING));
        }
    }

    @Test
    void statusDescribesSingleNodeCluster() {
        StatusReply status = adminStub().status(StatusRequest.getDefaultInstance());

        assertThat(status.getLeader()).isEqualTo("n1");
        assertThat(status.getQuorum().getVoters()).isEqualTo(1);
        assertThat(status.getQuorum().getTolerance()).isZero();
        assertThat(status.getMembersList())
                .singleElement()
                .satisfies(row -> assertThat(row.getReport().getRole()).isEqualTo(Role.LEADER))
                .satisfies(row -> assertThat(row.getReport().getDiskFreeBytes()).isPositive());
    }

    @Test
    void healthAndVerifyEachCommitLogEntry() {
        HealthReply health = adminStub().health(HealthRequest.getDefaultInstance());
        VerifyReply verified = adminStub().verify(VerifyRequest.getDefaultInstance());

        assertThat(health.getMembersList())
                .singleElement()
                .satisfies(member -> assertThat(member.getReached()).isTrue());
        assertThat(verified.getIndex()).isGreaterThan(health.getIndex());
        assertThat(verified.getEqual()).isTrue();
    }

    @Test
    void pushesListsAndDeletesGroup() {
        List<Label> labels = List.of(label("job", "shown"), label("zone", "eu"));
        PushReply dryRun = push(labels, "m 1\n", true);
        assertThat(dryRun.getStatus()).isEqualTo(200);
        assertThat(listGroups("{job=\"shown\"}")).isEmpty();

        PushReply pushed = push(labels, "m 1\n", false);

        assertThat(pushed.getSeries()).isEqualTo(1);
        assertThat(listGroups("{job=\"shown\"}")).singleElement().satisfies(group -> {
            assertThat(group.getLabelsList()).isEqualTo(labels);
            assertThat(group.getSeries()).isEqualTo(1);
        });
        assertThat(readExposition(labels))
                .isEqualTo("# TYPE m untyped\nm{instance=\"\",job=\"shown\",zone=\"eu\"} 1\n");
        assertThat(adminStub()
                        .deleteGroups(DeleteGroupsRequest.newBuilder()
                                .setSelector("{job=\"shown\"}")
                                .build())
                        .getGroups())
                .isEqualTo(1);
        assertThat(listGroups("{job=\"shown\"}")).isEmpty();
    }

    @Test
    void listOutputIsCompleteOrReportsTruncation() throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(16);
        List<Future<PushReply>> pushes = clients.invokeAll(IntStream.range(0, 1001)
                .<Callable<PushReply>>mapToObj(i -> () -> push(List.of(label("job", "many" + i)), "m 1\n", false))
                .toList());
        clients.shutdown();
        for (Future<PushReply> push : pushes) {
            assertThat(push.get().getStatus()).isEqualTo(200);
        }
        String matchAll = "--match={job=~\"many.*\"}";

        for (String listCommand : List.of("group list -o json", "group list --limit=0", "job list -o yaml")) {
            assertThat(runCli(listCommand))
                    .filteredOn(line ->
                            line.contains("many") && (listCommand.startsWith("group") || line.startsWith("- job: ")))
                    .hasSize(1001);
        }
        assertThat(runCli("group list " + matchAll))
                .hasSize(102)
                .last()
                .asString()
                .contains("only the first 100 groups");
        assertThat(runCli("group list --limit=1001 " + matchAll))
                .last()
                .asString()
                .contains("many999");
        assertThat(runCli("group delete --dry-run " + matchAll))
                .last()
                .asString()
                .contains("20 of 1001 groups");
        runCli("group delete --yes " + matchAll);
    }

    @Test
    void deletesSeriesAndPrintsUndoCommand() {
        push(List.of(label("job", "web")), "m{r=\"1\"} 1\nm{r=\"2\"} 2\nn 3\n", false);
        String delete = "group delete-series --job web --match ";

        assertThat(runCli(delete + "m", 6)).last().asString().contains("--expect=2");
        assertThat(runCli(delete + "m --expect 1", 6)).first().asString().contains("2 series match");
        assertThat(runCli(delete + "other", 3)).last().asString().contains("no series");
        assertThat(runCli(delete + "m -g zone=eu", 3)).last().asString().contains("there is no group");
        assertThat(runCli(delete + "{}", 2)).first().asString().contains("needs a metric name");
        assertThat(runCli(delete + "n")).first().asString().matches("deleted +1");
        List<String> deleted = runCli(delete + "m --expect 2");

        assertThat(runCli("group restore --dry-run --match job=web"))
                .anyMatch(line -> line.matches(".* 2 +\\{job=\"web\"} +m"));
        assertThat(runCli(deleted.get(deleted.size() - 1).replaceFirst(".*: quorumgate ", "")))
                .anyMatch(line -> line.matches("series restored +2"));
        assertThat(runCli("group get --job web")).hasSize(3);
        runCli("group delete --match job=\"web\"");
    }

    private static List<String> runCli(String line) {
        return runCli(line, 0);
    }

    /** Runs a CLI command, asserts its exit code, and returns the lines of stdout and stderr. */
    private static List<String> runCli(String line, int expectedCode) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        int exitCode = Cli.run(List.of((line + " --timeout=2m --endpoints=" + endpoint).split(" ")), out, out);
        assertThat(exitCode).as(output.toString()).isEqualTo(expectedCode);
        return output.toString().lines().toList();
    }

    @Test
    void listsRefusedPushesExceptDryRunsAndImports() {
        List<Label> labels = List.of(label("job", "typo"));
        assertThat(push(labels, "m one\n", true).getStatus()).isEqualTo(400);
        PushRequest imported = PushRequest.newBuilder()
                .addAllLabels(labels)
                .setBody(ByteString.copyFromUtf8("m one\n"))
                .setPushedAtNanos(1)
                .build();
        assertThat(adminStub().push(imported).getStatus()).isEqualTo(400);
        push(labels, "m two\n", false);

        await().untilAsserted(() -> assertThat(runCli("job refused --job typo"))
                .last()
                .asString()
                .contains("quorumgate push", "m two")
                .containsPattern(" 400 +1 "));
    }

    @Test
    void listsPushWithInvalidLabelNameUnderItsJob() {
        assertThatThrownBy(() -> push(List.of(label("job", "misnamed"), label("my-label", "x")), "m 1\n", false))
                .hasMessageContaining("improper label name");

        await().untilAsserted(() -> assertThat(runCli("job refused --job misnamed"))
                .last()
                .asString()
                .contains("my-label"));
    }

    @Test
    void showsWholeReasonForOneJob() {
        // A slow node drops the record of a rejection.
        await().untilAsserted(() -> {
            push(List.of(label("job", "dashed")), "my-metric 3\n", false);

            assertThat(runCli("job list --job dashed"))
                    .anyMatch(line -> line.endsWith("my-metric 3"))
                    .anyMatch(line -> line.endsWith(" ^"));
        });
    }

    @Test
    void topReturnsOnlyLargestJobsAndGroups() {
        push(List.of(label("job", "small")), "m 1\n", false);
        push(List.of(label("job", "large")), "m{n=\"1\"} 1\nm{n=\"2\"} 1\nm{n=\"3\"} 1\n", false);

        TopReply top = adminStub().top(TopRequest.newBuilder().setLimit(1).build());

        assertThat(top.getJobsBySeriesList())
                .singleElement()
                .satisfies(job -> assertThat(job.getJob()).isEqualTo("large"));
        assertThat(top.getGroupsBySeriesList())
                .singleElement()
                .satisfies(group -> assertThat(group.getSeries()).isEqualTo(3));
    }

    @Test
    void topAcceptsLargestUnsignedLimit() {
        push(List.of(label("job", "small")), "m 1\n", false);

        TopReply top =
                adminStub().top(TopRequest.newBuilder().setLimit(0xffff_ffff).build());

        assertThat(top.getJobsBySeriesList()).extracting(TopReply.Job::getJob).contains("small");
    }

    @Test
    void rejectionsIncludeMessageAndStructuredDetails() {
        assertThatThrownBy(() -> adminStub()
                        .wipe(WipeRequest.newBuilder().setClusterId("another").build()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
                    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
                    assertThat(unpackRefusal(failure).getInstead()).contains("quorumgate status");
                });
        assertThatThrownBy(() -> adminStub()
                        .removeMember(
                                RemoveMemberRequest.newBuilder().setName("n1").build()))
                .isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
                    assertThat(unpackRefusal(failure).getMayBeForced()).isFalse();
                    assertThat(unpackRefusal(failure).getQuorum().getAfter().getVoters())
                            .isZero();
                });
        assertThatThrownBy(() -> adminStub().transferLeadership(TransferLeadershipRequest.getDefaultInstance()))
                .hasMessageContaining("no other voter");
    }

    @Test
    void mapsInvalidRequestsToStatusCodes() {
        assertThat(statusCodeOf(() -> listGroups("{job="))).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(statusCodeOf(() -> push(List.of(label("zone", "eu")), "m 1\n", false)))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(statusCodeOf(() -> readExposition(List.of(label("job", "nobody")))))
                .isEqualTo(Status.Code.NOT_FOUND);
        assertThat(push(List.of(label("job", "a")), "m{ 1\n", false).getStatus())
                .isEqualTo(400);
    }

    @Test
    void executesForwardedCommands() {
        AdminServiceGrpc.AdminServiceBlockingStub forwardingStub =
                AdminServiceGrpc.newBlockingStub(ForwardingHeader.attachTo(channel, "n2", "n1"));

        assertThatThrownBy(() -> forwardingStub.transferLeadership(TransferLeadershipRequest.getDefaultInstance()))
                .hasMessageContaining("no other voter");
    }

    @Test
    void rejectsForwardedCallAddressedToAnotherNode() {
        AdminServiceGrpc.AdminServiceBlockingStub forwardingStub =
                AdminServiceGrpc.newBlockingStub(ForwardingHeader.attachTo(channel, "n2", "n3"));

        assertThatThrownBy(() -> forwardingStub.createSnapshot(
                        CreateSnapshotRequest.newBuilder().setName("n3").build()))
                .hasMessageContaining("the request was for n3, but this node is n1");
    }

    @Test
    void rejectsPeerRequestsFromAnotherCluster() {
        var peer = PeerServiceGrpc.newBlockingStub(channel);
        long barrier = peer.mark(
                        MarkRequest.newBuilder().setClusterId(clusterId()).build())
                .getIndex();
        // If another cluster addressed this member, the node would reject all further writes.
        Function<String, String> recipient = id -> id.equals(clusterId()) ? "n1" : "n2";
        List<Function<String, ?>> calls = List.of(
                id -> peer.digests(DigestsRequest.newBuilder()
                                .setClusterId(id)
                                .setIndex(barrier)
                                .build())
                        .hasNext(),
                id -> peer.propose(ProposeRequest.newBuilder().setClusterId(id).build()),
                id -> peer.readIndex(
                        ReadIndexRequest.newBuilder().setClusterId(id).build()),
                id -> peer.currentTerm(CurrentTermRequest.newBuilder()
                        .setClusterId(id)
                        .setPeerId(recipient.apply(id))
                        .build()),
                id -> peer.report(ReportRequest.newBuilder()
                        .setClusterId(id)
                        .setPeerId(recipient.apply(id))
                        .build()),
                id -> peer.mark(MarkRequest.newBuilder().setClusterId(id).build()),
                id -> peer.isMember(IsMemberRequest.newBuilder()
                        .setClusterId(id)
                        .setPeerId("n2")
                        .build()),
                id -> peer.tellRemoved(TellRemovedRequest.newBuilder()
                        .setClusterId(id)
                        .setPeerId("n2")
                        .build()));

        assertThat(calls).allSatisfy(call -> {
            assertThatThrownBy(() -> call.apply("another"))
                    .hasMessageContaining("this node belongs to cluster " + clusterId() + ", not another");
            assertThatCode(() -> call.apply(clusterId())).doesNotThrowAnyException();
        });
    }

    @Test
    void rejectsPeerRequestsForAnotherMember() {
        var peer = PeerServiceGrpc.newBlockingStub(channel);
        List<Function<String, ?>> calls = List.of(
                id -> peer.currentTerm(CurrentTermRequest.newBuilder()
                        .setClusterId(clusterId())
                        .setPeerId(id)
                        .build()),
                id -> peer.report(ReportRequest.newBuilder()
                        .setClusterId(clusterId())
                        .setPeerId(id)
                        .build()));

        assertThat(calls).allSatisfy(call -> {
            assertThatThrownBy(() -> call.apply("n3")).hasMessageContaining("this is member n1, not n3");
            assertThatCode(() -> call.apply("n1")).doesNotThrowAnyException();
        });
    }

    @Test
    void forcedMembershipChangeRequiresClusterId() {
        assertThat(runCli("member remove n1 --force=another", 2))
                .first()
                .asString()
                .contains("'another' is not the id of this cluster");
        // The correct ID reaches the next check, which protects the last voter.
        runCli("member remove n1 --force=" + clusterId(), 6);
    }

    @Test
    void rejectsMalformedPeerId() {
        IsMemberRequest malformed = IsMemberRequest.newBuilder()
                .setClusterId(clusterId())
                .setPeerId("n2~")
                .build();

        assertThat(statusCodeOf(() -> PeerServiceGrpc.newBlockingStub(channel).isMember(malformed)))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void rejectsInvalidPushWithPushgatewayErrorMessage() {
        PushReply reply = push(List.of(label("job", "late")), "m 1 1\n", true);

        assertThat(reply.getStatus()).isEqualTo(400);
        assertThat(reply.getText()).startsWith("pushed metrics are invalid or inconsistent with existing metrics: ");
    }

    private static List<GroupSummary> listGroups(String selector) {
        List<GroupSummary> groups = new ArrayList<>();
        adminStub()
                .listGroups(ListGroupsRequest.newBuilder().setSelector(selector).build())
                .forEachRemaining(groups::add);
        return groups;
    }

    private static String readExposition(List<Label> labels) {
        StringBuilder text = new StringBuilder();
        adminStub()
                .streamGroup(GetGroupRequest.newBuilder().addAllLabels(labels).build())
                .forEachRemaining(part -> text.append(part.getExposition().toStringUtf8()));
        return text.toString();
    }

    private static PushReply push(List<Label> labels, String body, boolean isDryRun) {
        return adminStub()
                .push(PushRequest.newBuilder()
                        .addAllLabels(labels)
                        .setBody(ByteString.copyFromUtf8(body))
                        .setDryRun(isDryRun)
                        .build());
    }

    private static String clusterId() {
        return adminStub().status(StatusRequest.getDefaultInstance()).getClusterId();
    }

    private static Label label(String name, String value) {
        return Label.newBuilder().setName(name).setValue(value).build();
    }

    /** Returns a stub without a deadline, so that the node applies its default deadline. */
    private static AdminServiceGrpc.AdminServiceBlockingStub adminStub() {
        return AdminServiceGrpc.newBlockingStub(channel);
    }

    private static ServingStatus checkHealth(String service) {
        return HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.newBuilder().setService(service).build())
                .getStatus();
    }

    private static Refusal unpackRefusal(StatusRuntimeException failure) {
        try {
            return Objects.requireNonNull(StatusProto.fromThrowable(failure))
                    .getDetails(0)
                    .unpack(Refusal.class);
        } catch (Exception e) {
            throw new AssertionError("no refusal in " + failure, e);
        }
    }

    private static Status.Code statusCodeOf(Runnable call) {
        try {
            call.run();
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    private static List<String> listServices() throws Exception {
        CompletableFuture<List<String>> names = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> requests = ServerReflectionGrpc.newStub(channel)
                .serverReflectionInfo(new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse response) {
                        names.complete(response.getListServicesResponse().getServiceList().stream()
                                .map(ServiceResponse::getName)
                                .toList());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        names.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        List<String> serviceNames = names.get(60, TimeUnit.SECONDS);
        requests.onCompleted();
        return serviceNames;
    }
}
