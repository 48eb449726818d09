import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Timer;
import io.micrometer.registry.otlp.OtlpMeterRegistry;
import java.time.Duration;

/**
 * One short run. The argument is the setting of its timer: plain or percentiles. With "agent", the Java agent exports
 * it.
 */
public final class Micrometer {
    private Micrometer() {}

    public static void main(String[] arguments) {
        if (!arguments[0].equals("agent")) {
            OtlpMeterRegistry registry = new OtlpMeterRegistry();
            Metrics.addRegistry(registry);
            Runtime.getRuntime().addShutdownHook(new Thread(registry::close));
        }
        Metrics.counter("runs").increment();
        Timer.Builder timer = Timer.builder("call");
        if (arguments[0].equals("percentiles")) {
            timer.publishPercentiles(0.5);
        }
        timer.register(Metrics.globalRegistry).record(Duration.ofMillis(100));
    }
}
