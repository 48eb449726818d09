package dev.quorumgate.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A server whose past can be written: requests count as if they had been sent some time ago. */
public final class JobScene implements AutoCloseable {
    public final TestServer server;
    private final Instant now = Instant.now();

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

    public JsonNode get(String path) throws IOException {
        return new ObjectMapper().readTree(server.get("/api/v2/" + path).text());
    }

    public JsonNode job(String name) throws IOException {
        return elements(get("jobs").get("jobs"))
                .filter(job -> job.get("job").asText().equals(name))
                .findAny()
                .orElseThrow();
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
        server.close();
    }
}
