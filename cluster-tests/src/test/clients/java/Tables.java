import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.resources.Resource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Copies the tables in its arguments, with one export for each, and prints its true values. See SdkMatrixTest. */
public final class Tables {
    public static void main(String[] tables) {
        Resource custom = Resource.builder().put("service.name", System.getenv("OTEL_SERVICE_NAME")).build();
        SdkMeterProvider provider = AutoConfiguredOpenTelemetrySdk.builder()
                .addResourceCustomizer((usual, config) -> System.getenv("RESOURCE").equals("custom") ? custom : usual)
                .build()
                .getOpenTelemetrySdk()
                .getSdkMeterProvider();
        Meter meter = provider.get("tables");
        AtomicLong seen = new AtomicLong();
        meter.counterBuilder("seen").buildWithCallback(result -> result.record(seen.get()));

        for (String table : tables) {
            seen.addAndGet(10);
            int size = table.length();
            System.out.printf("seen_total - 10%nsteps_count %1$s 1%nsteps_sum %1$s %2$d%nsize %1$s %2$d%nrows_total %1$s %2$d%n", table, size);
            Attributes labels = Attributes.builder().put("table", table).build();
            meter.histogramBuilder("steps").build().record(size, labels);
            meter.gaugeBuilder("size").build().set(size, labels);
            meter.counterBuilder("rows").build().add(size, labels);
            provider.forceFlush().join(1, TimeUnit.MINUTES);
        }
    }
}
