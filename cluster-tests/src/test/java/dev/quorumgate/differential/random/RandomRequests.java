package dev.quorumgate.differential.random;

import com.google.protobuf.ByteString;
import dev.quorumgate.differential.wire.Request;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.xerial.snappy.SnappyFramedOutputStream;

/** Generates a reproducible sequence of random requests from a seed. */
public final class RandomRequests {
    private static final int LENGTH_MAX = 20;
    private static final String PROTOBUF =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";
    private static final List<String> TEXT_TYPES = List.of(
            "text/plain; version=0.0.4",
            "text/plain",
            "application/x-www-form-urlencoded",
            ";;;",
            "application/json",
            "application/vnd.google.protobuf",
            "text/plain; version=0.0.4; charset=utf-8",
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=Delimited",
            "application/vnd.google.protobuf; proto=x; encoding=delimited");
    private static final List<String> PROTOBUF_TYPES = List.of(
            PROTOBUF,
            PROTOBUF,
            "application/vnd.google.protobuf;encoding=delimited;proto=io.prometheus.client.MetricFamily",
            "Application/Vnd.Google.Protobuf; PROTO=io.prometheus.client.MetricFamily; Encoding=\"delimited\"; escaping=values");
    private static final List<String> ACCEPTS = List.of(
            "*/*",
            "text/plain",
            "text/html",
            "application/json",
            "text/plain;version=0.0.4;q=0.5",
            PROTOBUF,
            PROTOBUF + ";q=0.3,text/plain;q=0.7",
            "application/vnd.google.protobuf",
            "text/plain;version=0.0.4;escaping=dots",
            "text/plain;version=0.0.4;escaping=values",
            "text/plain;version=0.0.4;escaping=underscores",
            "text/plain;version=0.0.4;escaping=nope",
            ";;;",
            "");
    private static final List<String> ACCEPTED_ENCODINGS = List.of(
            "gzip", "identity", "gzip;q=0", "*", "GZIP", "deflate", "gzip, identity", "identity;q=0.5, gzip", "");

    private final SeededRandom random;
    private final RandomTargets targets;
    private final RandomTextBodies textBodies;
    private final RandomProtobufBodies protobufBodies;
    private final BodyMutator mutator;

    private RandomRequests(long seed) {
        this.random = new SeededRandom(seed);
        this.targets = new RandomTargets(random);
        this.textBodies = new RandomTextBodies(random);
        this.protobufBodies = new RandomProtobufBodies(random);
        this.mutator = new BodyMutator(random);
    }

    public static List<Request> generate(long seed) {
        RandomRequests generator = new RandomRequests(seed);
        int length = 1 + generator.random.nextInt(LENGTH_MAX);
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            requests.add(generator.nextRequest());
        }
        requests.add(protobufScrapeRequest());
        requests.add(Request.of("GET", "/api/v1/metrics"));
        return requests;
    }

    /** Returns a request for a protobuf scrape, which also exposes pushed data that the text format omits. */
    static Request protobufScrapeRequest() {
        return Request.of("GET", "/metrics?collect[]=pushed", "Accept: " + PROTOBUF);
    }

    private Request nextRequest() {
        return switch (random.nextInt(20)) {
            case 0 ->
                Request.of(
                        random.pick("GET", "PUT", "POST", "DELETE", "OPTIONS", "PATCH", "HEAD"),
                        targets.nextNonGroupPath());
            case 1 -> Request.of(random.pick("GET", "OPTIONS", "PATCH", "HEAD"), targets.nextGroupPath());
            case 2 -> randomScrape();
            case 3, 4 -> Request.delete(targets.nextGroupPath());
            default -> randomPush();
        };
    }

    private Request randomScrape() {
        List<String> headers = new ArrayList<>();
        if (!random.oneIn(4)) {
            headers.add("Accept: " + random.pick(ACCEPTS));
        }
        if (random.oneIn(3)) {
            headers.add("Accept-Encoding: " + random.pick(ACCEPTED_ENCODINGS));
        }
        return Request.of("GET", "/metrics", headers.toArray(String[]::new));
    }

    private Request randomPush() {
        boolean protobuf = random.oneIn(4);
        ByteString body = protobuf ? protobufBodies.nextBody() : ByteString.copyFromUtf8(textBodies.nextBody());
        if (random.oneIn(6)) {
            body = mutator.mutate(body);
        } else if (!protobuf && random.oneIn(6)) {
            body = ByteString.copyFromUtf8(mutator.randomEdgeCase());
        }
        List<String> headers = new ArrayList<>();
        if (protobuf) {
            headers.add("Content-Type: " + random.pick(PROTOBUF_TYPES));
        } else if (random.oneIn(3)) {
            headers.add("Content-Type: " + random.pick(TEXT_TYPES));
        }
        if (random.oneIn(8)) {
            body = applyRandomEncoding(body, headers);
        }
        return new Request(random.oneIn(3) ? "POST" : "PUT", targets.nextGroupPath(), headers, body);
    }

    private ByteString applyRandomEncoding(ByteString body, List<String> headers) {
        String encoding =
                random.pick("gzip", "gzip", "snappy", "GZIP", "identity", "deflate", "x-gzip", "zstd", "gzip, gzip");
        headers.add("Content-Encoding: " + encoding);
        ByteString encoded = switch (encoding) {
            case "gzip", "GZIP", "x-gzip" -> random.oneIn(6) ? gzip(body).concat(gzip(body)) : gzip(body);
            case "snappy" -> snappy(body);
            default -> body;
        };
        return switch (random.nextInt(12)) {
            case 0 -> mutator.mutate(encoded);
            case 1 -> encoded.substring(0, random.nextInt(encoded.size() + 1));
            case 2 -> body;
            case 3 -> ByteString.EMPTY;
            default -> encoded;
        };
    }

    private interface Compressor {
        OutputStream wrap(OutputStream out) throws IOException;
    }

    private static ByteString gzip(ByteString body) {
        return compress(body, GZIPOutputStream::new);
    }

    private static ByteString snappy(ByteString body) {
        return compress(body, SnappyFramedOutputStream::new);
    }

    private static ByteString compress(ByteString body, Compressor compressor) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = compressor.wrap(bytes)) {
            body.writeTo(out);
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return ByteString.copyFrom(bytes.toByteArray());
    }
}
