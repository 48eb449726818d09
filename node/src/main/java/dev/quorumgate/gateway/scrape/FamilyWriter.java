package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.metrics.write.TextDialect;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Writes families in one format. For one thread, and for one answer. */
interface FamilyWriter {
    /**
     * Writes what comes before the metrics of a family.
     *
     * @param protobufLength computes the size of all its metrics in protobuf
     * @return the writer of its metrics
     */
    Consumer<MetricFamily> begin(ExposedFamily family, LongSupplier protobufLength);

    /** Writes what follows the metrics of a family. */
    void endFamily();

    /** Ends the answer. */
    void end();

    static FamilyWriter of(ExpositionFormat.Encoding encoding, ByteBuilder out) {
        return switch (encoding) {
            case TEXT -> new TextWriter(out, TextDialect.PROMETHEUS);
            case OPENMETRICS -> new TextWriter(out, TextDialect.OPENMETRICS);
            case PROTOBUF -> new ProtobufWriter(out);
            case PROTOBUF_TEXT -> new ProtobufTextWriter(out, false);
            case PROTOBUF_COMPACT_TEXT -> new ProtobufTextWriter(out, true);
        };
    }
}
