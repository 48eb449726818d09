package dev.quorumgate.metrics.parse.openmetrics;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.text.FamilyResolver;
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
final class OpenMetricsFamilies implements FamilyResolver<OpenMetricsFamilyBuilder> {
    private final TextScanner scanner;
    private final List<PushedFamily> finishedFamilies = new ArrayList<>();

    /** The family names seen so far, both as written and as stored (with {@code _total}, for example). */
    private final Set<String> seenNames = new HashSet<>();

    private @Nullable OpenMetricsFamilyBuilder current;

    OpenMetricsFamilies(TextScanner scanner) {
        this.scanner = scanner;
    }

    @Override
    public OpenMetricsFamilyBuilder resolveFamily(String sampleName) throws MalformedPushException {
        // A sample that only lacks its required suffix stays in this family, which reports a specific error.
        boolean belongsToCurrent = current != null
                && (current.acceptsSampleName(sampleName) || current.name().equals(sampleName));
        return current != null && belongsToCurrent ? current : startFamily(sampleName);
    }

    /** Returns the family that a TYPE, HELP or UNIT line names, and starts a new family if the name has changed. */
    OpenMetricsFamilyBuilder familyForMetadata(String name) throws MalformedPushException {
        if (current == null || !current.name().equals(name)) {
            return startFamily(name);
        }
        if (current.hasSamples()) {
            throw scanner.newError(
                    Reason.of("TYPE, HELP and UNIT of metric %s must come before its samples", GoQuote.quote(name)));
        }
        return current;
    }

    private OpenMetricsFamilyBuilder startFamily(String name) throws MalformedPushException {
        finishCurrentFamily();
        reserveName(name);
        current = new OpenMetricsFamilyBuilder(name, scanner);
        return current;
    }

    private void finishCurrentFamily() throws MalformedPushException {
        if (current != null && current.hasSamples()) {
            for (PushedFamily family : current.build()) {
                if (!family.metadata().name().equals(current.name())) {
                    reserveName(family.metadata().name());
                }
                finishedFamilies.add(family);
            }
        }
    }

    private void reserveName(String name) throws MalformedPushException {
        if (!seenNames.add(name)) {
            throw scanner.newError(
                    Reason.of("metric %s occurs twice; all lines of a metric must be together", GoQuote.quote(name)));
        }
    }

    /** Returns the families that have samples, in input order. */
    List<PushedFamily> build() throws MalformedPushException {
        finishCurrentFamily();
        return finishedFamilies;
    }
}
