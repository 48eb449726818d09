package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.ProtobufEncoder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Writes delimited protobuf, in which the length of each family comes before it. */
record ProtobufWriter(ByteBuilder out) implements FamilyWriter {
    @Override
    public Consumer<MetricFamily> begin(ExposedFamily family, LongSupplier protobufLength) {
        MetricType type = family.type();
        ProtobufEncoder.appendHeader(
                out, family.name(), family.help(), family.unit(), type, protobufLength.getAsLong());
        return metrics -> ProtobufEncoder.appendMetrics(out, metrics, type);
    }

    @Override
    public void endFamily() {
        // this format has nothing there
    }

    @Override
    public void end() {
        // this format has nothing there
    }
}
