package dev.quorumgate.scrape;

import dev.quorumgate.exposition.ByteBuilder;
import dev.quorumgate.exposition.write.TextDialect;
import dev.quorumgate.exposition.write.TextEncoder;
import dev.quorumgate.groups.Group;
import dev.quorumgate.model.FamilyMetadata;
import dev.quorumgate.model.MetricFamily;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Writes the pushed metrics of one group in the text format, with unescaped names. */
public final class GroupText {
    private GroupText() {}

    /** Writes the text while it is rendered. The stream remains open. */
    public static void write(Group group, OutputStream out) throws IOException {
        try (Sink sink = new Sink(out)) {
            ByteBuilder text =
                    ByteBuilder.draining(Output.PART_BYTES, part -> sink.append(part.array(), part.length()));
            for (String name : group.familyNames()) {
                MetricFamily family = group.metrics(name);
                FamilyMetadata metadata = family.metadata();
                TextDialect.PROMETHEUS.appendHeader(text, name, metadata.help(), metadata.unit(), metadata.type());
                new TextEncoder(text, name, TextDialect.PROMETHEUS).append(family);
            }
            text.drain();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
