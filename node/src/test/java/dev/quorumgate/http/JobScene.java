package dev.quorumgate.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.FreePorts;
import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.admin.service.AdminEndpoint;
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

/** A server whose past can be written: requests count as if they had been sent some time ago. */
public final class JobScene implements AutoCloseable {
    public final TestServer server;
    private final Instant now = Instant.now();
    private final List<Runnable> closers = new ArrayList<>();
    private int adminPort;

    /** What a command has printed. */
    public record Printed(int exitCode, String out, String err) {}

    public JobScene(TestServer.Setup setup) throws IOException {
        server = setup.start().live();
    }

    /** Lets further requests happen this long ago, such as {@code 1H30M}. */
    public TestServer ago(String time) {
        return at(now.minus(Duration.parse("PT" + time)));
    }

    public TestServer at(Instant time) {
        server.log.useClock(() -> time);
        return server;
    }

    /** Lets all groups expire whose rule has {@code expire_after: 1s}. */
    public void expire() {
        List<GroupingKey> keys = new ArrayList<>();
        server.log.latest().byKey().forEachEntry((key, group) -> keys.add(key));
        for (int i = 0; i < 3; i++) {
            server.log
                    .append(new Command.Expire(
                            server.log.latest().rules().clock().nowNanos(), Long.MAX_VALUE, keys))
                    .join();
        }
    }

    /** Exports the gauge {@code ok} from a new process with these attributes. */
    public void export(String resource, Instant time, int ok) throws IOException {
        var gauge = TestExports.gauge("ok", ok);
        gauge.getGaugeBuilder()
                .getDataPointsBuilder(0)
                .setStartTimeUnixNano(0)
                .setTimeUnixNano(ChronoUnit.NANOS.between(Instant.EPOCH, time));
        at(time).ask(
                        "POST",
                        "/v1/metrics",
                        TestExports.request(TestExports.resource(resource, gauge))
                                .toByteArray(),
                        "Content-Type: application/x-protobuf");
    }

    public JsonNode get(String path) throws IOException {
        return new ObjectMapper().readTree(server.get("/api/v2/" + path).text());
    }

    public JsonNode job(String name) throws IOException {
        return elements(get("jobs").get("jobs"))
                .filter(job -> job.get("job").asText().equals(name))
                .findAny()
                .orElseThrow();
    }

    /** Returns a job as {@code job list --job NAME -o json} prints it; a missing node if there is none. */
    public JsonNode cli(String job) throws IOException {
        Printed printed = command("job", "list", "--job=" + job, "-o", "json");
        if (printed.exitCode != 0) {
            throw new IOException(printed.toString());
        }
        return new ObjectMapper().readTree(printed.out).at("/jobs/0");
    }

    /** Runs the command line in this process. The first command opens the admin port. */
    public Printed command(String... words) throws IOException {
        if (adminPort == 0) {
            RpcChannels channels = new RpcChannels(Optional.empty());
            AdminEndpoint admin = server.admin(channels);
            adminPort = FreePorts.take();
            RpcServer port = RpcServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), adminPort),
                    Optional.empty(),
                    1 << 20,
                    List.of(admin.definition()));
            closers.addAll(List.of(port::close, admin::close, channels::close));
        }
        List<String> line = new ArrayList<>(List.of(words));
        line.addAll(List.of("--endpoints=localhost:" + adminPort, "--timeout=120s", "--no-color"));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        return new Printed(Cli.run(line, new PrintWriter(out), new PrintWriter(err)), out.toString(), err.toString());
    }

    /** Returns the name and the state of each job, with the cause and the reason if it is failing. */
    public List<String> states() throws IOException {
        return elements(get("jobs").get("jobs"))
                .map(job -> job.get("job").asText() + " " + job.get("state").asText()
                        + (job.get("last_failure").isNull()
                                ? ""
                                : ", " + job.at("/last_failure/cause").asText() + ": "
                                        + job.at("/last_failure/reason").asText()))
                .toList();
    }

    /** Returns the runs of a job, such as {@code ok failed:60 missed}, where a number is a duration in seconds. */
    public String strip(String job) throws IOException {
        return elements(job(job).get("runs"))
                .map(run -> run.get("result").asText()
                        + (run.has("duration_seconds")
                                ? ":" + (long) run.get("duration_seconds").asDouble()
                                : ""))
                .collect(Collectors.joining(" "));
    }

    /** Returns the samples of a scrape whose names begin like this. */
    public List<String> samples(String prefix) throws IOException {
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
