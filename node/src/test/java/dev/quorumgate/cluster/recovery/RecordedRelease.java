package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.gateway.scrape.Scrape;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.http.json.JobsV2;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A data directory and a backup that a release wrote, and the responses that it served for their content. */
record RecordedRelease(Path directory) {
    static final Path FORMATS = Path.of("src/test/resources/formats");

    /** The fields of a job that report stored data. Later releases may compute the others differently. */
    private static final List<String> STORED_FIELDS =
            List.of("/group_count", "/push_time", "/last_failure/time", "/schedule/interval_seconds");

    /** Stored fields that the recorded responses show only in part since 0.7.0, because their reader was anonymous. */
    private static final List<String> REDACTED_FIELDS = List.of("/last_failure/reason", "/last_failure/source");

    private static final ObjectMapper JSON = new ObjectMapper();

    static List<RecordedRelease> all() throws IOException {
        try (Stream<Path> directories = Files.list(FORMATS.resolve("releases"))) {
            return directories.sorted().map(RecordedRelease::new).toList();
        }
    }

    static void unpack(Path archive, Path target) throws IOException, InterruptedException {
        Process tar = new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", target.toString())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
    }

    /** Returns the state of a data directory, after asserting that it has no unreadable part or skipped command. */
    static StateView load(Path data) throws IOException {
        try (RecoverySources sources = RecoverySources.lock(List.of(data))) {
            DirectorySummary summary = sources.createPlan().bestDirectory();
            assertThat(summary.problems()).isEmpty();
            assertThat(summary.faults().isEmpty()).as("%s", summary.faults()).isTrue();
            String cluster = summary.identity().clusterId();
            return LogReplay.of(OfflineRaftStorage.of(data, cluster), cluster).state();
        }
    }

    static String scrape(StateView view) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Scrape(view, List.of(), ExpositionFormat.negotiate("text/plain;escaping=allow-utf-8"), new ScrapeCache(0))
                .write(Compression.IDENTITY, text);
        return text.toString(StandardCharsets.UTF_8);
    }

    static String hash(StateView view) {
        return HexFormat.of().toHexDigits(view.position().comparableHash());
    }

    /** Asserts that the state has the hash, series, rules and jobs that the release served. */
    void assertServedSameAs(StateView view) throws IOException {
        assertThat(scrape(view)).isEqualTo(read("data-scrape.txt"));
        assertThat(hash(view)).isEqualTo(read("data-hash.txt").strip());
        if (Files.exists(directory.resolve("rules.yml"))) {
            assertThat(view.rules().document().text()).isEqualTo(read("rules.yml"));
            assertSameJobs(view);
        }
    }

    private void assertSameJobs(StateView view) throws IOException {
        Map<String, JsonNode> jobs = evaluateJobs(view);
        List<JsonNode> served = new ArrayList<>();
        JSON.readTree(read("jobs.json")).get("jobs").forEach(served::add);
        // Before format 7, which added runs, a node knew only from its memory of a job whose pushes were all rejected.
        served.removeIf(job -> !job.has("runs") && job.get("group_count").asInt() == 0);
        assertThat(jobs).hasSize(served.size());
        for (JsonNode expected : served) {
            String name = expected.get("job").asText();
            JsonNode actual = Objects.requireNonNull(jobs.get(name), name);
            for (String field : STORED_FIELDS) {
                assertThat(actual.at(field)).as("%s of %s", field, name).isEqualTo(expected.at(field));
            }
            for (String field : REDACTED_FIELDS) {
                assertThat(actual.at(field).asText())
                        .as("%s of %s", field, name)
                        .startsWith(expected.at(field).asText().replaceFirst("\nFor the details, .*", ""));
            }
            // Only this job reports its runs with pings. The runs of other jobs are inferred when they are read.
            if (name.equals("cron")) {
                assertThat(describeRuns(actual)).hasSize(2).isEqualTo(describeRuns(expected));
            }
        }
    }

    /** Returns the jobs as {@code /api/v2/jobs} lists them at the time of the last log entry. */
    private static Map<String, JsonNode> evaluateJobs(StateView view) throws IOException {
        Instant now = Instant.ofEpochSecond(0, view.position().timeNanos());
        Map<String, JsonNode> jobs = new TreeMap<>();
        for (Job job : JobList.of(TestJobs.evaluator(view, Permissions.ALL, now), name -> true, JobOrder.PROBLEMS_FIRST)
                .page(0, Integer.MAX_VALUE)) {
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            JobsV2.buildJobEntry(job).writeTo(json);
            jobs.put(job.name(), JSON.readTree(json.toByteArray()));
        }
        return jobs;
    }

    private static List<String> describeRuns(JsonNode job) {
        List<String> runs = new ArrayList<>();
        job.get("runs")
                .forEach(
                        run -> runs.add(run.get("time") + " " + run.get("result") + " " + run.get("duration_seconds")));
        return runs;
    }

    private String read(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }
}
