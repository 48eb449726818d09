package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.text.SampleFamilies;
import dev.quorumgate.metrics.parse.text.TextScanner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the metric families of an OpenMetrics body during parsing. A family's lines must be contiguous, so only one
 * family is open at a time.
 */
final class OpenMetricsFamilies implements SampleFamilies<OpenMetricsFamily> {
    private final TextScanner where;
    private final List<PushedFamily> closed = new ArrayList<>();

    /** The family names seen so far, both as written and as stored (with {@code _total}, for example). */
    private final Set<String> taken = new HashSet<>();

    private @Nullable OpenMetricsFamily current;

    OpenMetricsFamilies(TextScanner where) {
        this.where = where;
    }

    @Override
    public OpenMetricsFamily of(String sampleName) throws MalformedPushException {
        // A sample that only lacks its required suffix stays in this family, which reports a specific error.
        boolean belongs =
                current != null && (current.owns(sampleName) || current.name().equals(sampleName));
        return current != null && belongs ? current : open(sampleName);
    }

    /** Returns the family that a TYPE, HELP or UNIT line names, and starts a new family if the name has changed. */
    OpenMetricsFamily described(String name) throws MalformedPushException {
        if (current == null || !current.name().equals(name)) {
            return open(name);
        }
        if (current.hasSamples()) {
            throw where.error("TYPE, HELP and UNIT of metric " + GoQuote.quote(name) + " must come before its samples");
        }
        return current;
    }

    private OpenMetricsFamily open(String name) throws MalformedPushException {
        closeCurrent();
        take(name);
        current = new OpenMetricsFamily(name, where);
        return current;
    }

    private void closeCurrent() throws MalformedPushException {
        if (current != null && current.hasSamples()) {
            for (PushedFamily family : current.close()) {
                if (!family.metadata().name().equals(current.name())) {
                    take(family.metadata().name());
                }
                closed.add(family);
            }
        }
    }

    private void take(String name) throws MalformedPushException {
        if (!taken.add(name)) {
            throw where.error(
                    "metric " + GoQuote.quote(name) + " occurs twice; all lines of a metric must be together");
        }
    }

    /** Returns the families that have samples, in input order. */
    List<PushedFamily> close() throws MalformedPushException {
        closeCurrent();
        return closed;
    }
}
