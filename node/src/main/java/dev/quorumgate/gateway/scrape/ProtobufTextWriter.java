package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.ProtobufTextEncoder;
import java.util.function.Consumer;

/** Writes metric families in the human-readable protobuf text format. */
final class ProtobufTextWriter implements FamilyWriter {
    private final ProtobufTextEncoder encoder;

    ProtobufTextWriter(ByteBuilder out, boolean isCompact) {
        this.encoder = new ProtobufTextEncoder(out, isCompact);
    }

    @Override
    public Consumer<MetricFamily> startFamily(ExposedFamily family, long protobufLength) {
        MetricType type = family.type();
        encoder.appendHeader(family.name(), family.help(), family.unit(), type);
        return metrics -> encoder.appendMetrics(metrics, type);
    }

    @Override
    public void endFamily() {
        encoder.endFamily();
    }

    @Override
    public void endResponse() {
        // This format has no response trailer.
    }
}
