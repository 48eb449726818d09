package dev.quorumgate.scrape;

import dev.quorumgate.exposition.ByteBuilder;
import dev.quorumgate.exposition.write.ProtobufEncoder;
import dev.quorumgate.model.MetricFamily;
import dev.quorumgate.model.MetricType;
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
