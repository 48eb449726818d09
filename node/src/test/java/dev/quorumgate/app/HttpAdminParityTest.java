package dev.quorumgate.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.quorumgate.FreePorts;
import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.admin.service.AdminEndpoint;
import dev.quorumgate.admin.service.FakeCluster;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.command.Outcome;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: an operation has the same effect and audit log line on the HTTP port and the admin port, and its status codes
 * and exit codes remain stable.
 *
 * <p>Method: run each case once over HTTP and once through the CLI, from the same state.
 */
class HttpAdminParityTest {
    private static TestServer server;
    private static RpcChannels channels;
    private static AdminEndpoint admin;
    private static RpcServer adminPort;
    private static int port;
    private static volatile Status.Code lastCode = Status.Code.UNKNOWN;

    /** An operation, expressed both as an HTTP request and as a CLI command. */
    enum Request {
        GROUPS("DELETE /api/v2/groups?match=job=%22a%22", "group delete --match {job=\"a\"} --yes"),
        GROUPS_DRY(
                "DELETE /api/v2/groups?match=job=%22a%22&dry_run=true", "group delete --match {job=\"a\"} --dry-run"),
        TWO_GROUPS(
                "DELETE /api/v2/groups?match=job=%22a%22&expected_count=2",
                "group delete --match {job=\"a\"} --expect 2"),
        ONE_GROUP(
                "DELETE /api/v2/groups?match=job=%22a%22&expected_count=1",
                "group delete --match {job=\"a\"} --expect 1"),
        NO_GROUPS("DELETE /api/v2/groups?match=job=%22x%22", "group delete --match {job=\"x\"} --yes"),
        BAD_MATCHER("DELETE /api/v2/groups?match=job=~%22(%22", "group delete --match {job=~\"(\"} --yes"),
        ANY_JOB("DELETE /api/v2/groups?match=job!=%22%22&all=true", "group delete --match {job!=\"\"} --yes"),
        WIPE("PUT /api/v1/admin/wipe", "wipe --cluster-id " + new FakeCluster().clusterId()),
        SERIES("DELETE /api/v2/series/job/b?match=m", "group delete-series --job b --match m --yes"),
        SERIES_DRY(
                "DELETE /api/v2/series/job/b?match=m&dry_run=true", "group delete-series --job b --match m --dry-run"),
        ONE_SERIES(
                "DELETE /api/v2/series/job/b?match=m&expected_count=1",
                "group delete-series --job b --match m --expect 1"),
        NO_SERIES("DELETE /api/v2/series/job/b?match=x", "group delete-series --job b --match x --yes"),
        WRONG_GROUP("DELETE /api/v2/series/job/a?match=m", "group delete-series --job a --match m --yes"),
        PUSH_TIME(
                "DELETE /api/v2/series/job/b?match=push_time_seconds",
                "group delete-series --job b --match push_time_seconds --yes"),
        RETIRE("POST /api/v2/jobs/retire?job=a", "job retire a --yes"),
        RETIRE_DRY("POST /api/v2/jobs/retire?job=a&dry_run=true", "job retire a --dry-run"),
        RETIRE_ONE("POST /api/v2/jobs/retire?job=a&expected_count=1", "job retire a --expect 1"),
        RETIRE_CHECK("POST /api/v2/jobs/retire?job=b&check=%7B%7D", "job retire --job b --check {}"),
        RETIRE_NONE("POST /api/v2/jobs/retire?job=x", "job retire x"),
        RESTORE("POST /api/v2/trash/restore?all=true", "group restore --all"),
        RESTORE_NONE("POST /api/v2/trash/restore?deletion=99", "group restore --deletion 99"),
        NO_FILTER("POST /api/v2/trash/restore", "group restore");

        private final String http;
        private final String command;

        Request(String http, String command) {
            this.http = http;
            this.command = command;
        }
    }

    enum ClusterCondition {
        HEALTHY,
        NO_READS,
        NO_LEADER,
        TIMEOUT,
        FULL,
        /** Another group appears between the read and the command. */
        RACING,
        /** The state machine rejects the command. */
        REJECTING
    }

    /** The audit log lines that a request wrote, and the number of series stored afterwards. */
    private record RequestEffect(String audit, long series) {}

    @BeforeAll
    static void start() throws IOException {
        server = TestServer.builder().enableAdminApi().start();
        channels = new RpcChannels(Optional.empty());
        admin = server.createAdminEndpoint(channels);
        port = FreePorts.allocate();
        adminPort = RpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                Optional.empty(),
                LocalCallers.EVERYONE,
                1 << 20,
                List.of(ServerInterceptors.intercept(admin.buildServiceDefinition(), new StatusCodeRecorder())));
    }

    @AfterAll
    static void stop() {
        adminPort.close();
        admin.close();
        channels.close();
        server.close();
    }

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # request    | cluster  | HTTP | gRPC             | exit | series left | in both answers | action, result, count, detail
            GROUPS       | HEALTHY   | 200 | OK                  | 0 | 2 | deleted        | delete done 2 matching {job="a"}
            GROUPS_DRY   | HEALTHY   | 200 | OK                  | 0 | 4 | matching       | ''
            TWO_GROUPS   | HEALTHY   | 200 | OK                  | 0 | 2 | deleted        | delete done 2 matching {job="a"}
            TWO_GROUPS   | RACING    | 409 | FAILED_PRECONDITION | 6 | 4 | 3 groups match | ''
            ONE_GROUP    | HEALTHY   | 409 | FAILED_PRECONDITION | 6 | 4 | 2 groups match | ''
            NO_GROUPS    | HEALTHY   | 200 | OK                  | 3 | 4 | deleted        | ''
            BAD_MATCHER  | HEALTHY   | 400 | INVALID_ARGUMENT    | 2 | 4 | missing        | ''
            ANY_JOB      | HEALTHY   | 200 | OK                  | 0 | 0 | deleted        | delete done 3 matching {job!=""}
            GROUPS       | NO_READS  | 503 | UNAVAILABLE         | 5 | 4 | no majority    | ''
            GROUPS       | NO_LEADER | 503 | UNAVAILABLE         | 5 | 4 | no leader      | ''
            GROUPS       | TIMEOUT   | 504 | DEADLINE_EXCEEDED   | 8 | 4 | timed out      | delete unknown 0 matching {job="a"}
            GROUPS       | REJECTING | 400 | INVALID_ARGUMENT    | 2 | 4 | too much work  | ''
            WIPE         | HEALTHY   | 202 | OK                  | 0 | 0 | ''             | wipe done 3 all groups
            WIPE         | NO_LEADER | 503 | UNAVAILABLE         | 5 | 4 | no leader      | ''
            WIPE         | TIMEOUT   | 504 | DEADLINE_EXCEEDED   | 8 | 4 | timed out      | wipe unknown 0 all groups
            WIPE         | REJECTING | 400 | INVALID_ARGUMENT    | 2 | 4 | too much work  | ''
            SERIES       | HEALTHY   | 200 | OK                  | 0 | 2 | deletion       | delete-series done 2 m in {job="b"}
            SERIES_DRY   | HEALTHY   | 200 | OK                  | 0 | 4 | matching       | ''
            ONE_SERIES   | HEALTHY   | 409 | FAILED_PRECONDITION | 6 | 4 | 2 series match | ''
            NO_SERIES    | HEALTHY   | 200 | OK                  | 3 | 4 | ''             | ''
            WRONG_GROUP  | HEALTHY   | 404 | NOT_FOUND           | 3 | 4 | is no group    | ''
            PUSH_TIME    | HEALTHY   | 400 | INVALID_ARGUMENT    | 2 | 4 | whole group    | ''
            SERIES       | NO_LEADER | 503 | UNAVAILABLE         | 5 | 4 | no leader      | ''
            SERIES       | TIMEOUT   | 504 | DEADLINE_EXCEEDED   | 8 | 4 | timed out      | delete-series unknown 0 m in {job="b"}
            SERIES       | REJECTING | 413 | FAILED_PRECONDITION | 1 | 4 | too much work  | ''
            RETIRE_CHECK | HEALTHY   | 200 | OK                  | 0 | 2 | deletion       | retire done 1 {job="b"}
            RETIRE_CHECK | TIMEOUT   | 504 | DEADLINE_EXCEEDED   | 8 | 4 | timed out      | retire unknown 0 {job="b"}
            RETIRE_DRY   | HEALTHY   | 200 | OK                  | 0 | 4 | matching       | ''
            RETIRE_ONE   | HEALTHY   | 409 | FAILED_PRECONDITION | 6 | 4 | 2 groups match | ''
            RETIRE_NONE  | HEALTHY   | 404 | NOT_FOUND           | 3 | 4 | is no job      | ''
            RETIRE       | NO_LEADER | 503 | UNAVAILABLE         | 5 | 4 | no leader      | ''
            RESTORE      | HEALTHY   | 200 | OK                  | 0 | 5 | restored       | restore done 1 {job="gone"}
            RESTORE_NONE | HEALTHY   | 200 | OK                  | 3 | 4 | ''             | ''
            NO_FILTER    | HEALTHY   | 400 | INVALID_ARGUMENT    | 2 | 4 | select groups  | ''
            RESTORE      | REJECTING | 413 | FAILED_PRECONDITION | 1 | 4 | too much work  | ''
            RESTORE      | FULL      | 507 | RESOURCE_EXHAUSTED  | 1 | 4 | stored: full   | ''
            RESTORE      | TIMEOUT   | 504 | DEADLINE_EXCEEDED   | 8 | 4 | timed out      | restore unknown 0 {job="gone"}
            """)
    void deletionsAndRestoresHaveSameEffectViaHttpAndCli(
            Request request,
            ClusterCondition condition,
            int status,
            Status.Code code,
            int exitCode,
            long series,
            String text,
            String audit)
            throws Throwable {
        RequestEffect overHttp = captureEffect(condition, () -> {
            String[] line = request.http.split(" ", 2);
            Reply reply = server.request(line[0], line[1], "");
            assertThat(reply.status()).as(reply.text()).isEqualTo(status);
            assertThat(reply.text()).contains(text);
        });
        RequestEffect overCli = captureEffect(condition, () -> {
            assertThat(runCli(request.command, exitCode)).containsIgnoringCase(text);
            assertThat(lastCode).isEqualTo(code);
        });

        assertThat(List.of(overHttp, overCli)).containsOnly(new RequestEffect(audit, series));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # job     | label | body  | cluster  | HTTP | gRPC            | exit | reason in the metric
            malformed | zone  | m one | HEALTHY   | 400 | OK                 | 1 | malformed
            timestamp | zone  | m 1 1 | HEALTHY   | 400 | OK                 | 1 | inconsistent
            reserved  | __x   | m 1   | HEALTHY   | 400 | INVALID_ARGUMENT   | 2 | malformed
            election  | zone  | m 1   | NO_LEADER | 503 | UNAVAILABLE        | 5 | unavailable
            slow      | zone  | m 1   | TIMEOUT   | 504 | DEADLINE_EXCEEDED  | 8 | unknown
            full      | zone  | m 1   | FULL      | 507 | RESOURCE_EXHAUSTED | 1 | no_space
            """)
    void refusedPushesAreCountedAndListed(
            String job,
            String label,
            String body,
            ClusterCondition condition,
            int status,
            Status.Code code,
            int exitCode,
            String reason,
            @TempDir Path temp)
            throws IOException {
        resetCluster(condition);
        Path file = Files.writeString(temp.resolve("metrics"), body + "\n");
        long before = refusedPushCount(reason);

        assertThat(server.post("/metrics/job/" + job + "/" + label + "/web", body + "\n")
                        .status())
                .isEqualTo(status);
        assertLastRefusal(status, "POST /metrics/job/" + job + "/" + label + "/web");
        runCli("push " + file + " --job " + job + " -g " + label + "=admin", exitCode);
        assertThat(lastCode).isEqualTo(code);
        assertLastRefusal(status, "gRPC /quorumgate.admin.v1.AdminService/Push");
        assertThat(refusedPushCount(reason)).isEqualTo(before + 2);
    }

    @Test
    void rejectsOverlyBroadSelectorEvenWithoutQuorum() throws IOException {
        resetCluster(ClusterCondition.NO_READS);

        assertThat(server.delete("/api/v2/groups?match=job!=%22%22").status()).isEqualTo(400);
    }

    @Test
    void accessRulesApplyOnlyToHttpPort() throws Throwable {
        RequestEffect effect = captureEffect(ClusterCondition.HEALTHY, () -> {
            server.applyRules("access: [{user: etl, may: [delete]}]");
            assertThat(server.delete("/api/v2/groups?match=job=%22a%22").status())
                    .isEqualTo(403);
            runCli(Request.GROUPS.command, 0);
        });

        assertThat(effect.audit.lines())
                .containsExactly("delete denied 0 match=job=%22a%22", "delete done 2 matching {job=\"a\"}");
    }

    private static void assertLastRefusal(int status, String request) {
        assertThat(server.refusals.entries())
                .last()
                .extracting(RefusedPush::status, RefusedPush::request)
                .containsExactly(status, request);
    }

    private static long refusedPushCount(String reason) throws IOException {
        String series = "quorumgate_pushes_refused_total{reason=\"" + reason + "\"} ";
        return server.get("/metrics?collect[]=node")
                .text()
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToLong(line -> Long.parseLong(line.substring(series.length())))
                .sum();
    }

    private static RequestEffect captureEffect(ClusterCondition condition, Executable request) throws Throwable {
        resetCluster(condition);
        try (LogCapture logs = LogCapture.open(Level.INFO, AuditLog.class)) {
            request.execute();
            return new RequestEffect(
                    logs.events().stream()
                            .filter(event -> event.getMessage().equals("audit"))
                            .map(HttpAdminParityTest::formatAuditLine)
                            .collect(Collectors.joining("\n")),
                    server.log.latestView().pushedSeriesCount());
        }
    }

    private static void resetCluster(ClusterCondition condition) throws IOException {
        server.log.clear();
        server.useRealTime();
        for (String group : List.of("a/zone/eu", "a/zone/us", "gone")) {
            server.put("/metrics/job/" + group, "m 1\n");
        }
        server.put("/metrics/job/b", "m{n=\"1\"} 1\nm{n=\"2\"} 2\n");
        server.delete("/metrics/job/gone");
        switch (condition) {
            case HEALTHY -> {}
            case NO_READS -> server.log.failReads(new ReadUnavailableException("no majority"));
            case NO_LEADER -> server.log.failAppends(new NotAppendedException("no leader"));
            case TIMEOUT -> server.log.failAppends(new OutcomeUnknownException("timed out"));
            case FULL -> server.log.failAppends(new StoreFullException("full"));
            case RACING -> server.log.stubOutcome(new Outcome.UnexpectedCount(3));
            case REJECTING ->
                server.log.stubOutcome(new Outcome.Rejected(Outcome.Cause.TOO_LARGE, Reason.of("too much work"), 0));
        }
    }

    private static String formatAuditLine(ILoggingEvent event) {
        Map<String, String> fields = new LinkedHashMap<>();
        event.getKeyValuePairs().forEach(pair -> fields.put(pair.key, String.valueOf(pair.value)));
        assertThat(fields.keySet()).containsExactly("action", "user", "source", "result", "count", "detail");
        assertThat(fields.remove("user")).isEqualTo("(anonymous)");
        assertThat(fields.remove("source")).startsWith("127.0.0.1:");
        return String.join(" ", fields.values());
    }

    /** Runs a CLI command, asserts its exit code, and returns its stdout and stderr. */
    private static String runCli(String line, int expectedCode) {
        lastCode = Status.Code.UNKNOWN;
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int exitCode = Cli.run(List.of((line + " --timeout=2m --endpoints=127.0.0.1:" + port).split(" ")), out, out);
        assertThat(exitCode).as(text.toString()).isEqualTo(expectedCode);
        return text.toString();
    }

    private static final class StatusCodeRecorder implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(
                    new SimpleForwardingServerCall<>(call) {
                        @Override
                        public void close(Status status, Metadata trailers) {
                            lastCode = status.getCode();
                            super.close(status, trailers);
                        }
                    },
                    headers);
        }
    }
}
