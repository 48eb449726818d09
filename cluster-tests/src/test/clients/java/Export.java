import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleGauge;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.Aggregation;
import io.opentelemetry.sdk.metrics.InstrumentSelector;
import io.opentelemetry.sdk.metrics.View;
import java.util.concurrent.TimeUnit;

/**
 * A short program with the OpenTelemetry SDK. Its argument is the number of flushes; the environment configures the
 * rest.
 */
public final class Export {
    public static void main(String[] args) {
        OpenTelemetrySdk sdk = AutoConfiguredOpenTelemetrySdk.builder()
                .addMeterProviderCustomizer((provider, config) -> provider.registerView(
                        InstrumentSelector.builder().setName("row.size").build(),
                        View.builder().setAggregation(Aggregation.base2ExponentialBucketHistogram()).build()))
                .build()
                .getOpenTelemetrySdk();
        Meter meter = sdk.getMeter("work");
        LongCounter rows = meter.counterBuilder("rows").setUnit("{row}").setDescription("Rows that were copied.").build();
        DoubleHistogram steps = meter.histogramBuilder("step.duration").setUnit("ms").build();
        DoubleHistogram sizes = meter.histogramBuilder("row.size").setUnit("By").build();
        DoubleGauge queue = meter.gaugeBuilder("queue.fill").setUnit("1").build();

        AttributeKey<String> table = AttributeKey.stringKey("table");
        for (int flush = 1; flush <= Integer.parseInt(args[0]); flush++) {
            rows.add(flush, Attributes.of(table, "orders"));
            rows.add(1, Attributes.of(table, "users"));
            steps.record(7 * flush);
            sizes.record(Math.pow(10, flush));
            queue.set(0.5);
            sdk.getSdkMeterProvider().forceFlush().join(1, TimeUnit.MINUTES);
        }
    }
}
