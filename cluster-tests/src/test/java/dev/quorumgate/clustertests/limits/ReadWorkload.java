package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;

/**
 * Exercises all read paths of a node (scrapes, query API, web UI and CLI) with concurrent clients. HTTP responses are
 * streamed, because they may exceed the test's heap.
 */
public final class ReadWorkload {
    static final String PUSHED_METRICS_PATH = "/metrics?collect%5B%5D=pushed";
    static final String TEXT = "text/plain;version=0.0.4;escaping=allow-utf-8";

    private static final String PROTOBUF = "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;";
    private static final String DELIMITED = PROTOBUF + "encoding=delimited;escaping=allow-utf-8";
    private static final List<String> FORMATS = List.of(
            TEXT,
            "text/plain;version=0.0.4",
            "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8",
            DELIMITED);
    private static final List<String> COMPRESSIONS = List.of("identity", "gzip", "zstd");
    private static final int CLIENTS = 6;
    private static final int READ_TIMEOUT_MILLIS = 300_000;

    private final Gateway gateway;

    public ReadWorkload(Gateway gateway) {
        this.gateway = gateway;
    }

    /** Scrapes in each format, and asserts that all compressions yield the same content. */
    void scrapeInAllFormats() throws Exception {
        List<Callable<Long>> scrapes = new ArrayList<>();
        for (String format : FORMATS) {
            COMPRESSIONS.forEach(
                    compression -> scrapes.add(() -> checksum(openResponse(PUSHED_METRICS_PATH, format, compression))));
        }
        scrapes.add(() -> checksum(openResponse("/metrics", PROTOBUF + "encoding=compact-text", "gzip")));
        List<Long> checksums = runConcurrently(scrapes);
        for (int i = 0; i < FORMATS.size(); i++) {
            assertThat(checksums.subList(i * COMPRESSIONS.size(), (i + 1) * COMPRESSIONS.size()))
                    .as(FORMATS.get(i))
                    .containsOnly(checksums.get(i * COMPRESSIONS.size()));
        }
    }

    /** Returns the number of series in a scrape, excluding the groups' push time series. */
    public long countScrapedSeries() throws IOException {
        long series = 0;
        try (InputStream response = openResponse(PUSHED_METRICS_PATH, DELIMITED, "gzip")) {
            CodedInputStream in = CodedInputStream.newInstance(response);
            while (!in.isAtEnd()) {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                in.readTag();
                boolean isPushed = !in.readString().startsWith("push_");
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                    series += isPushed && WireFormat.getTagFieldNumber(tag) == MetricFamily.METRIC_FIELD_NUMBER ? 1 : 0;
                    in.skipField(tag);
                }
                in.popLimit(outerLimit);
            }
        }
        return series;
    }

    /**
     * Reads the query API and the web UI, with three clients per path. The job must have a group whose only grouping
     * label is {@code job}.
     */
    void readApiAndWebUi(String job) throws Exception {
        readConcurrently(
                3,
                List.of(
                        "/api/v1/metrics",
                        "/api/v2/groups?sort=size&limit=1000",
                        "/api/v2/groups?search=nowhere",
                        "/api/v2/groups?search=instance%3D~host.*",
                        "/api/v2/groups/job/" + job + "?metrics=true",
                        "/api/v2/jobs?offset=30000",
                        "/api/v2/trash",
                        "/api/v2/status",
                        "/",
                        "/?q=o",
                        "/job?name=" + job,
                        "/groups?sort=size",
                        "/groups?q=o",
                        "/group?job=" + job,
                        "/group.txt?job=" + job,
                        "/status"));
    }

    void readConcurrently(int clients, List<String> paths) throws Exception {
        List<Callable<Long>> reads = new ArrayList<>();
        for (String path : paths) {
            reads.addAll(Collections.nCopies(clients, () -> checksum(openResponse(path, "*/*", "identity"))));
        }
        runConcurrently(reads);
    }

    /** Runs the read-only CLI commands, and asserts that they succeed. */
    static void runReadCommands(Cli cli, String job, Path backup) throws Exception {
        assertThat(cli.runChecked("group", "get", "--job", job).out()).startsWith("# TYPE ");
        assertThat(cli.runChecked("group", "list", "--sort=size", "--limit=100000")
                        .out()
                        .lines())
                .doesNotHaveDuplicates();
        cli.runChecked("top");
        cli.runChecked("job", "list");
        cli.runChecked("verify");
        cli.runChecked("backup", "save", backup.toString()); // takes a snapshot
    }

    /**
     * Sends a GET request, and returns the decompressed response stream. An error status or a truncated response causes
     * an exception.
     */
    InputStream openResponse(String path, String format, String compression) throws IOException {
        URLConnection connection = URI.create(gateway.url() + path).toURL().openConnection();
        connection.setReadTimeout(READ_TIMEOUT_MILLIS);
        connection.setRequestProperty("Accept", format);
        connection.setRequestProperty("Accept-Encoding", compression);
        InputStream in = connection.getInputStream();
        return switch (compression) {
            case "gzip" -> new GZIPInputStream(in, 64 << 10);
            case "zstd" -> new ZstdInputStream(in);
            default -> in;
        };
    }

    /** Reads and closes a response stream, and returns its CRC-32. */
    static long checksum(InputStream response) throws IOException {
        try (CheckedInputStream in = new CheckedInputStream(response, new CRC32())) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getChecksum().getValue();
        }
    }

    public static List<Long> runConcurrently(List<Callable<Long>> reads) throws Exception {
        return runConcurrently(CLIENTS, reads);
    }

    static List<Long> runConcurrently(int clientCount, List<Callable<Long>> reads) throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(clientCount);
        try {
            List<Long> results = new ArrayList<>();
            for (Future<Long> result : clients.invokeAll(reads)) {
                results.add(result.get());
            }
            return results;
        } finally {
            clients.shutdown();
        }
    }
}
