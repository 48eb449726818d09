package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether an OTLP export changes a value of its process. That distinguishes a service that works on a schedule
 * from a process that hangs, because both keep exporting. Single-use.
 */
final class ProcessProgress {
    /** Matches the metrics of runtimes and SDKs, which change even while a process hangs. Part of the log format. */
    private static final Pattern RUNTIME_METRIC = Pattern.compile(
            "(jvm|go|nodejs|v8js|cpython|dotnet|otel|otlp)_|queueSize|processed(Spans|Logs)"
                    + "|(process|system)_(cpu|memory|runtime|uptime|thread|open_file|files_open|filesystem|context_switch|disk|network|paging|swap|load_average|process_count)");

    private boolean hasProgressed;

    /** The last name that matched. The points of a family are observed one after the other. */
    private @Nullable String lastRuntimeName;

    void observeChange(MetricFamily family) {
        hasProgressed = hasProgressed || !isRuntimeMetric(family);
    }

    void observeDeltas(MetricFamily deltas) {
        if (hasProgressed || isRuntimeMetric(deltas)) {
            return;
        }
        for (MetricCursor point = deltas.cursor(); !hasProgressed && point.nextMetric(); ) {
            var delta = CumulativeToDelta.decodeValue(point.value());
            hasProgressed = CumulativeToDelta.hasPositiveCount(delta)
                    || delta.getGauge().getValue() != 0;
        }
    }

    boolean hasProgressed() {
        return hasProgressed;
    }

    private boolean isRuntimeMetric(MetricFamily family) {
        boolean isRuntime = family.name().equals(lastRuntimeName)
                || RUNTIME_METRIC.matcher(family.name()).lookingAt();
        lastRuntimeName = isRuntime ? family.name() : lastRuntimeName;
        return isRuntime;
    }
}
