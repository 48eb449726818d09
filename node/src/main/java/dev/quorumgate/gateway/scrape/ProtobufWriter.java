package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.ProtobufEncoder;
import java.util.function.Consumer;

/** Writes metric families in the delimited protobuf format, which prefixes each family with its length. */
record ProtobufWriter(ByteBuilder out) implements FamilyWriter {
    @Override
    public Consumer<MetricFamily> startFamily(ExposedFamily family, long protobufLength) {
        MetricType type = family.type();
        ProtobufEncoder.appendHeader(out, family.name(), family.help(), family.unit(), type, protobufLength);
        return metrics -> ProtobufEncoder.appendMetrics(out, metrics, type);
    }

    @Override
    public void endFamily() {
        // This format has no family trailer.
    }

    @Override
    public void endResponse() {
        // This format has no response trailer.
    }
}
