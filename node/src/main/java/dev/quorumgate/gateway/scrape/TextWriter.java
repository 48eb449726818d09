package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.TextDialect;
import dev.quorumgate.metrics.write.TextEncoder;
import java.util.function.Consumer;

/** Writes metric families in the Prometheus text format or in OpenMetrics. */
record TextWriter(ByteBuilder out, TextDialect dialect) implements FamilyWriter {
    @Override
    public Consumer<MetricFamily> startFamily(ExposedFamily family, long protobufLength) {
        dialect.appendHeader(out, family.name(), family.help(), family.unit(), family.type());
        return new TextEncoder(out, family.name(), dialect)::append;
    }

    @Override
    public void endResponse() {
        dialect.appendEnd(out);
    }

    @Override
    public void endFamily() {
        // The text formats have no family trailer.
    }
}
