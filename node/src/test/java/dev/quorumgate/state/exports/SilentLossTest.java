package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.JsonFormat;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import dev.quorumgate.state.command.PushCommands;
import dev.quorumgate.state.command.PushPolicy;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: an export either gives the right totals or a warning, and never costs another sender its metrics. */
class SilentLossTest {
    private final ExportingJob etl = new ExportingJob();

    @Test
    void rejectsGroupingKeyThatPrometheusCannotScrape() {
        GroupingKey key = GroupingKey.of(Map.of("job", "etl", "a\0", "x"));

        assertThatThrownBy(() -> PushCommands.checkKey(key, PushPolicy.CHECKED)).hasMessageContaining("NUL");
    }

    @Test
    void doesNotWarnIfRuleStartsSummingStoredGauge() {
        etl.exportNewRun(gauge("waiting", 1));
        etl.setRule("aggregate: true, gauges: sum");

        assertThat(etl.exportNewRun(gauge("waiting", 1))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(OtlpEncoding.class)
    void storesBatchWithInvalidUtf8(OtlpEncoding encoding) throws IOException {
        ExportMetricsServiceRequest batch = request(
                resource("service.name=scanner", counter("files", DELTA, point(2, "file=caf~.txt"))),
                resource("service.name=etl", counter("rows", DELTA, 1)));
        String latin1 = encoding == OtlpEncoding.JSON
                ? JsonFormat.printer().print(batch)
                : batch.toByteString().toString(StandardCharsets.ISO_8859_1);

        etl.node.export(encoding, latin1.replace("caf~", "caf\u00e9").getBytes(StandardCharsets.ISO_8859_1));

        assertThat(etl.metricValue("rows_total")).isEqualTo(1);
        assertThat(etl.node.total("scanner", "files_total").getCounter().getValue())
                .isEqualTo(2);
    }
}
