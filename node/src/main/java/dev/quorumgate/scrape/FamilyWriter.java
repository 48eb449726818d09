package dev.quorumgate.scrape;

import dev.quorumgate.exposition.write.ExpositionFormat;
import dev.quorumgate.exposition.write.TextDialect;
import dev.quorumgate.model.MetricFamily;
import java.io.IOException;
import java.util.List;

/** Writes families in one format. For one thread, and for one answer. */
interface FamilyWriter {
    /** Size in bytes at which a part is passed on. */
    int PART_MAX = 64 << 10;

    /**
     * Writes a family: its metadata, then the metrics of {@code rendered}, which are rendered each time, then those of
     * {@code leaves}.
     */
    void write(ExposedFamily family, List<MetricFamily> rendered, List<RenderedLeaf> leaves) throws IOException;

    /** Ends the answer. */
    void end() throws IOException;

    static FamilyWriter of(ExpositionFormat.Encoding encoding, Sink sink) {
        return switch (encoding) {
            case TEXT -> new TextWriter(sink, TextDialect.PROMETHEUS);
            case OPENMETRICS -> new TextWriter(sink, TextDialect.OPENMETRICS);
            case PROTOBUF -> new ProtobufWriter(sink);
            case PROTOBUF_TEXT -> new ProtobufTextWriter(sink, false);
            case PROTOBUF_COMPACT_TEXT -> new ProtobufTextWriter(sink, true);
        };
    }
}
