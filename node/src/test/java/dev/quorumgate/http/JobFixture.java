package dev.quorumgate.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.FreePorts;
import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.admin.service.AdminEndpoint;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.RpcChannels;
import dev.quorumgate.common.grpc.RpcServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A test server for job monitoring tests. Requests can be backdated, so that a test can build a job's run history
 * without waiting.
 */
public final class JobFixture implements AutoCloseable {
    public final TestServer server;
    private final Instant now = Instant.now();
    private final List<Runnable> closers = new ArrayList<>();
    private int adminPort;

    /** The exit code, stdout and stderr of a CLI command. */
    public record CliResult(int exitCode, String out, String err) {}

    public JobFixture(TestServer.Builder setup) throws IOException {
        server = setup.start().useRealTime();
    }

    /** Backdates subsequent requests by the given duration, such as {@code 1H30M}. */
    public TestServer backdate(String duration) {
        return atTime(now.minus(Duration.parse("PT" + duration)));
    }

    public TestServer atTime(Instant time) {
        server.log.useClock(() -> time);
        return server;
    }

    /** Expires all groups whose rule has {@code expire_after: 1s}. */
    public void expireGroups() {
        List<GroupingKey> keys = new ArrayList<>();
        server.log.latestView().byKey().forEachEntry((key, group) -> keys.add(key));
        for (int i = 0; i < 3; i++) {
            server.log
                    .append(new Command.Expire(
                            server.log.latestView().rules().clock().nowNanos(), Long.MAX_VALUE, keys))
                    .join();
        }
    }

    /** Exports the gauge {@code ok} over OTLP, as a new process with the given resource attributes. */
    public void exportOkGauge(String resource, Instant time, int ok) throws IOException {
        var gauge = TestExports.gauge("ok", ok);
        gauge.getGaugeBuilder()
                .getDataPointsBuilder(0)
                .setStartTimeUnixNano(0)
                .setTimeUnixNano(ChronoUnit.NANOS.between(Instant.EPOCH, time));
        atTime(time)
                .request(
                        "POST",
                        "/v1/metrics",
                        TestExports.request(TestExports.resource(resource, gauge))
                                .toByteArray(),
                        "Content-Type: application/x-protobuf");
    }

    public JsonNode getJson(String path) throws IOException {
        return new ObjectMapper().readTree(server.get("/api/v2/" + path).text());
    }

    public JsonNode fetchJob(String name) throws IOException {
        return elements(getJson("jobs").get("jobs"))
                .filter(job -> job.get("job").asText().equals(name))
                .findAny()
                .orElseThrow();
    }

    /**
     * Returns the job as printed by {@code job list --job NAME -o json}, or a missing JSON node if the job does not
     * exist.
     */
    public JsonNode fetchJobViaCli(String job) throws IOException {
        CliResult result = runCli("job", "list", "--job=" + job, "-o", "json");
        if (result.exitCode != 0) {
            throw new IOException(result.toString());
        }
        return new ObjectMapper().readTree(result.out).at("/jobs/0");
    }

    /** Runs a CLI command in this process. The first call starts the admin service. */
    public CliResult runCli(String... args) throws IOException {
        if (adminPort == 0) {
            RpcChannels channels = new RpcChannels(Optional.empty());
            AdminEndpoint admin = server.createAdminEndpoint(channels);
            adminPort = FreePorts.allocate();
            RpcServer rpcServer = RpcServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), adminPort),
                    Optional.empty(),
                    LocalCallers.EVERYONE,
                    1 << 20,
                    List.of(admin.buildServiceDefinition()));
            closers.addAll(List.of(rpcServer::close, admin::close, channels::close));
        }
        List<String> commandLine = new ArrayList<>(List.of(args));
        commandLine.addAll(List.of("--endpoints=localhost:" + adminPort, "--timeout=120s", "--no-color"));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        return new CliResult(
                Cli.run(commandLine, new PrintWriter(out), new PrintWriter(err)), out.toString(), err.toString());
    }

    /** Returns the name and state of each job, followed by the failure cause and reason if the job is failing. */
    public List<String> jobStates() throws IOException {
        return elements(getJson("jobs").get("jobs"))
                .map(job -> job.get("job").asText() + " " + job.get("state").asText()
                        + (job.get("last_failure").isNull()
                                ? ""
                                : ", " + job.at("/last_failure/cause").asText() + ": "
                                        + job.at("/last_failure/reason").asText()))
                .toList();
    }

    /** Returns the job's run timeline, such as {@code ok failed:60 missed}, where a number is a duration in seconds. */
    public String runTimeline(String job) throws IOException {
        return elements(fetchJob(job).get("runs"))
                .map(run -> run.get("result").asText()
                        + (run.has("duration_seconds")
                                ? ":" + (long) run.get("duration_seconds").asDouble()
                                : ""))
                .collect(Collectors.joining(" "));
    }

    /** Scrapes the server, and returns the lines that start with the prefix. */
    public List<String> scrapeSamples(String prefix) throws IOException {
        return server.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    private static Stream<JsonNode> elements(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        server.close();
    }
}
