package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.TextDialect;
import dev.quorumgate.metrics.write.TextEncoder;
import dev.quorumgate.state.view.Group;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Writes the pushed metrics of one group in the text format, with unescaped names. */
public final class GroupTextWriter {
    private GroupTextWriter() {}

    /** Streams the group's metrics to {@code out} as they are rendered. Does not close the stream. */
    public static void write(Group group, OutputStream out) throws IOException {
        try (ResponseSink sink = new ResponseSink(out)) {
            ByteBuilder buffer = ByteBuilder.withDrain(
                    ScrapeOutput.CHUNK_BYTES, chunk -> sink.append(chunk.array(), chunk.length()));
            for (String name : group.familyNames()) {
                MetricFamily family = group.metrics(name);
                FamilyMetadata metadata = family.metadata();
                TextDialect.PROMETHEUS.appendHeader(buffer, name, metadata.help(), metadata.unit(), metadata.type());
                new TextEncoder(buffer, name, TextDialect.PROMETHEUS).append(family);
            }
            buffer.drain();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
