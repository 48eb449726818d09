package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.metrics.write.TextDialect;
import java.util.function.Consumer;

/** Writes the metric families of a scrape response in one exposition format. Single-use and not thread-safe. */
interface FamilyWriter {
    /**
     * Writes the header of a metric family.
     *
     * @param protobufLength the size of the metrics that follow, in bytes; set only for delimited protobuf
     * @return a consumer that writes the family's metrics
     */
    Consumer<MetricFamily> startFamily(ExposedFamily family, long protobufLength);

    /** Writes the trailer of the current family, if the format has one. */
    void endFamily();

    /** Writes the trailer of the response, if the format has one. */
    void endResponse();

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
