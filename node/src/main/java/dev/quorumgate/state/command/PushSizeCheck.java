package dev.quorumgate.state.command;

import com.google.common.base.Utf8;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.ReasonParts;
import java.util.List;

/** Checks a parsed push against the {@link PushLimits}, before any further processing. */
final class PushSizeCheck {
    private static final int SHOWN_CHARACTERS_MAX = 60;

    private final GroupingKey key;
    private final PushLimits limits;

    private PushSizeCheck(GroupingKey key, PushLimits limits) {
        this.key = key;
        this.limits = limits;
    }

    /**
     * Checks the series count, label counts and label lengths of a push.
     *
     * @throws LimitExceededException if the push is too large; the message names the first limit that it exceeds
     */
    static void check(GroupingKey key, List<PushedFamily> families, PushLimits limits) throws LimitExceededException {
        // Not checked when the key is parsed, so that a stored group with such a key can still be deleted.
        for (Label label : key.labels()) {
            if (label.name().indexOf(0) >= 0) {
                throw new LimitExceededException(
                        Reason.of("the grouping key has NUL in a label name, which Prometheus cannot scrape"));
            }
        }
        if (!limits.equals(PushLimits.UNLIMITED)) {
            new PushSizeCheck(key, limits).check(families);
        }
    }

    static void checkSeriesCount(long series, PushLimits limits) throws LimitExceededException {
        if (series > limits.series()) {
            throw new LimitExceededException(Reason.of(
                    "the push has %s series; the limit is %s (--limit.series-per-push); push less at a time",
                    series, limits.series()));
        }
    }

    private void check(List<PushedFamily> families) throws LimitExceededException {
        checkSeriesCount(
                families.stream().mapToLong(family -> family.metrics().size()).sum(), limits);
        for (Label label : key.labels()) {
            checkLabelLength(label, Reason.of("the grouping key"));
        }
        checkLabelCount(
                key.labels().size() + (key.hasLabel(GroupingKey.NO_INSTANCE.name()) ? 0 : 1),
                Reason.of("each metric of the group"));
        for (PushedFamily family : families) {
            Reason location = Reason.of("metric \"%s\"", ReasonParts.metric(family.name()));
            for (PushedMetric metric : family.metrics()) {
                for (Label label : metric.labels()) {
                    checkLabelLength(label, location);
                }
                checkLabelCount(countWithGroupingLabels(metric.labels()), location);
            }
        }
    }

    private void checkLabelLength(Label label, Reason location) throws LimitExceededException {
        long nameBytes = Utf8.encodedLength(label.name());
        if (nameBytes > limits.labelNameBytes()) {
            throw new LimitExceededException(Reason.of(
                    "a label name of %s has %s bytes: %s; the limit is %s (--limit.label-name-length)",
                    location, nameBytes, quoteTruncated(label.name()), limits.labelNameBytes()));
        }
        long valueBytes = Utf8.encodedLength(label.value());
        if (valueBytes > limits.labelValueBytes()) {
            throw new LimitExceededException(Reason.of(
                    "the value of label %s of %s has %s bytes: %s; the limit is %s (--limit.label-value-length)",
                    quoteTruncated(label.name()),
                    location,
                    valueBytes,
                    quoteTruncated(label.value()),
                    limits.labelValueBytes()));
        }
    }

    private void checkLabelCount(int labels, Reason location) throws LimitExceededException {
        if (labels > limits.labels()) {
            throw new LimitExceededException(Reason.of(
                    "%s has %s labels, grouping labels and instance included; the limit is %s (--limit.labels)",
                    location, labels, limits.labels()));
        }
    }

    /**
     * Returns the number of labels that {@link PushCommands} will store for a metric. A grouping label replaces a
     * pushed label with the same name.
     */
    private int countWithGroupingLabels(List<Label> pushed) {
        int count = key.labels().size();
        boolean hasInstance = key.hasLabel(GroupingKey.NO_INSTANCE.name());
        for (Label label : pushed) {
            count += key.hasLabel(label.name()) ? 0 : 1;
            hasInstance |= label.name().equals(GroupingKey.NO_INSTANCE.name());
        }
        return count + (hasInstance ? 0 : 1);
    }

    private static String quoteTruncated(String text) {
        return "\"" + Utf16.truncate(text, SHOWN_CHARACTERS_MAX) + "\"";
    }
}
