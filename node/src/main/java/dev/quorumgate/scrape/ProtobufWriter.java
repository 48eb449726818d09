package dev.quorumgate.scrape;

import dev.quorumgate.exposition.ByteBuilder;
import dev.quorumgate.exposition.write.ProtobufEncoder;
import dev.quorumgate.model.MetricFamily;
import java.io.IOException;
import java.util.List;

/** Writes delimited protobuf. The length of each family comes before it, so the lengths of its parts are added up first. */
final class ProtobufWriter implements FamilyWriter {
    private final Sink sink;
    private final ByteBuilder part = new ByteBuilder(4096);

    ProtobufWriter(Sink sink) {
        this.sink = sink;
    }

    @Override
    public void write(ExposedFamily family, List<MetricFamily> rendered, List<RenderedLeaf> leaves) throws IOException {
        long metricBytes = 0;
        for (MetricFamily each : rendered) {
            metricBytes += each.metrics().length;
        }
        for (RenderedLeaf leaf : leaves) {
            metricBytes += leaf.protobuf(family.type()).length();
        }
        part.clear();
        ProtobufEncoder.appendHeader(part, family.name(), family.help(), family.unit(), family.type(), metricBytes);
        for (MetricFamily each : rendered) {
            part.append(each.metrics());
            if (part.length() > PART_MAX) {
                sink.write(part);
                part.clear();
            }
        }
        sink.write(part);
        for (RenderedLeaf leaf : leaves) {
            sink.write(leaf.protobuf(family.type()));
        }
    }

    @Override
    public void end() {
        // the answer ends with the last family
    }
}
