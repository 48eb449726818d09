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
public final class EveryRead {
    static final String PUSHED = "/metrics?collect%5B%5D=pushed";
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
    private static final int PATIENCE_MILLIS = 300_000;

    private final Gateway gateway;

    public EveryRead(Gateway gateway) {
        this.gateway = gateway;
    }

    /** Scrapes in each format, and asserts that all compressions yield the same content. */
    void scrapes() throws Exception {
        List<Callable<Long>> scrapes = new ArrayList<>();
        for (String format : FORMATS) {
            COMPRESSIONS.forEach(compression -> scrapes.add(() -> checksum(open(PUSHED, format, compression))));
        }
        scrapes.add(() -> checksum(open("/metrics", PROTOBUF + "encoding=compact-text", "gzip")));
        List<Long> checksums = atOnce(scrapes);
        for (int i = 0; i < FORMATS.size(); i++) {
            assertThat(checksums.subList(i * COMPRESSIONS.size(), (i + 1) * COMPRESSIONS.size()))
                    .as(FORMATS.get(i))
                    .containsOnly(checksums.get(i * COMPRESSIONS.size()));
        }
    }

    /** Returns the number of series in a scrape, excluding the groups' push time series. */
    public long scrapedSeries() throws IOException {
        long series = 0;
        try (InputStream response = open(PUSHED, DELIMITED, "gzip")) {
            CodedInputStream in = CodedInputStream.newInstance(response);
            while (!in.isAtEnd()) {
                int outer = in.pushLimit(in.readRawVarint32());
                in.readTag();
                boolean isPushed = !in.readString().startsWith("push_");
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                    series += isPushed && WireFormat.getTagFieldNumber(tag) == MetricFamily.METRIC_FIELD_NUMBER ? 1 : 0;
                    in.skipField(tag);
                }
                in.popLimit(outer);
            }
        }
        return series;
    }

    /**
     * Reads the query API and the web UI, with three clients per path. The job must have a group whose only grouping
     * label is {@code job}.
     */
    void apiAndPages(String job) throws Exception {
        inParallel(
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

    void inParallel(int clients, List<String> paths) throws Exception {
        List<Callable<Long>> reads = new ArrayList<>();
        for (String path : paths) {
            reads.addAll(Collections.nCopies(clients, () -> checksum(open(path, "*/*", "identity"))));
        }
        atOnce(reads);
    }

    /** Runs the read-only CLI commands, and asserts that they succeed. */
    static void commands(Cli cli, String job, Path backup) throws Exception {
        assertThat(cli.require("group", "get", "--job", job).out()).startsWith("# TYPE ");
        assertThat(cli.require("group", "list", "--sort=size", "--limit=100000")
                        .out()
                        .lines())
                .doesNotHaveDuplicates();
        cli.require("top");
        cli.require("job", "list");
        cli.require("verify");
        cli.require("backup", "save", backup.toString()); // takes a snapshot
    }

    /**
     * Sends a GET request, and returns the decompressed response stream. An error status or a truncated response causes
     * an exception.
     */
    InputStream open(String path, String format, String compression) throws IOException {
        URLConnection connection = URI.create(gateway.url() + path).toURL().openConnection();
        connection.setReadTimeout(PATIENCE_MILLIS);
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

    public static List<Long> atOnce(List<Callable<Long>> reads) throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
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
