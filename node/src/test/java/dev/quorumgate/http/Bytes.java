package dev.quorumgate.http;

import com.github.luben.zstd.ZstdInputStream;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.xerial.snappy.SnappyFramedOutputStream;

/** Encodes and decodes HTTP bodies for tests, using libraries that are independent of the code under test. */
public final class Bytes {
    public static final String PROTOBUF =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    private Bytes() {}

    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] gzip(byte[] data) {
        return toBytes(out -> {
            try (OutputStream gzip = new GZIPOutputStream(out)) {
                gzip.write(data);
            }
        });
    }

    static byte[] gunzip(byte[] data) throws IOException {
        return new GZIPInputStream(new ByteArrayInputStream(data)).readAllBytes();
    }

    /** Returns the response body, decompressed according to its {@code Content-Encoding}. */
    public static byte[] decompressBody(Reply reply) throws IOException {
        return switch (reply.header("Content-Encoding")) {
            case "" -> reply.body();
            case "gzip" -> gunzip(reply.body());
            case "zstd" -> new ZstdInputStream(new ByteArrayInputStream(reply.body())).readAllBytes();
            default -> throw new AssertionError(reply.header("Content-Encoding"));
        };
    }

    public static byte[] snappy(byte[] data) {
        return toBytes(out -> {
            try (OutputStream snappy = new SnappyFramedOutputStream(out)) {
                snappy.write(data);
            }
        });
    }

    public static byte[] encodeDelimited(MetricFamily... families) {
        return toBytes(out -> {
            for (MetricFamily family : families) {
                family.writeDelimitedTo(out);
            }
        });
    }

    public static List<MetricFamily> parseFamilies(byte[] delimited) throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(delimited);
        List<MetricFamily> families = new ArrayList<>();
        for (MetricFamily family = MetricFamily.parseDelimitedFrom(in);
                family != null;
                family = MetricFamily.parseDelimitedFrom(in)) {
            families.add(family);
        }
        return families;
    }

    public static byte[] concat(byte[]... parts) {
        return toBytes(out -> {
            for (byte[] part : parts) {
                out.write(part);
            }
        });
    }

    private interface BodyWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    private static byte[] toBytes(BodyWriter writer) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            writer.writeTo(out);
        } catch (IOException e) {
            throw new AssertionError("memory does not fail", e);
        }
        return out.toByteArray();
    }
}
