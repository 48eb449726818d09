package dev.quorumgate.state.command;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.ReasonParts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the command for a push, which {@code PushService} then submits to the {@code Batcher}. The receiving node runs
 * all checks that depend only on the push, and other nodes do not repeat them. Grouping labels are set on each metric,
 * {@code instance=""} is added if missing, and labels and metrics are sorted. An internally inconsistent push becomes a
 * {@link Command.RecordFailure}.
 *
 * <p>The checks and their messages match the consistency check of Pushgateway 1.11.
 */
public final class PushCommands {
    private static final String SUMMARY_LABEL = "quantile";
    private static final String HISTOGRAM_LABEL = "le";

    private final GroupingKey key;
    private final Command.Scope scope;
    private final PushPolicy rules;
    private final String source;
    private RefusalMessageBuilder errors = new RefusalMessageBuilder();
    private final MetricFamily.Builder familyBuilder = new MetricFamily.Builder();

    /** The labels to store for a metric that was pushed without labels. */
    private final List<Label> groupingLabels;

    private final boolean keyHasInstance;

    private PushCommands(GroupingKey key, Command.Scope scope, PushPolicy rules, String source) {
        this.key = key;
        this.scope = scope;
        this.rules = rules;
        this.source = source;
        this.groupingLabels = PushTimeGauges.seriesLabels(key);
        this.keyHasInstance = groupingLabels.size() == key.labels().size();
    }

    /**
     * Validates a push, and builds the command that stores it or records its failure.
     *
     * @param families the parsed families, which must have unique names
     * @param source the client's address as {@code host:port}
     * @throws LimitExceededException if the push exceeds a limit, in which case no failure is recorded
     */
    public static Command buildCommand(
            GroupingKey key, List<PushedFamily> families, Command.Scope scope, PushPolicy rules, String source)
            throws LimitExceededException {
        return new PushCommands(key, scope, rules, source).buildCommand(families);
    }

    /** Checks a grouping key against the label count and length limits for pushes. */
    public static void checkKey(GroupingKey key, PushPolicy rules) throws LimitExceededException {
        PushSizeCheck.check(key, List.of(), rules.pushLimits());
    }

    /** Creates a validator for OTLP data points, which are rejected individually. */
    static PushCommands forDataPoints(GroupingKey key, PushPolicy rules) {
        return new PushCommands(key, Command.Scope.NAMED_FAMILIES, rules, "");
    }

    /** Returns and clears the errors found since the previous call, as one message. */
    Optional<Reason> takeErrors() {
        if (errors.isEmpty()) {
            return Optional.empty();
        }
        Reason message = errors.build();
        errors = new RefusalMessageBuilder();
        return Optional.of(message);
    }

    /** Returns the metric with the grouping labels applied, and records any validation errors. */
    PushedMetric labelAndValidate(PushedFamily family, PushedMetric metric) {
        PushedMetric labelled = metric.withLabels(withGroupingLabels(metric.labels()));
        checkMetric(family, labelled);
        return labelled;
    }

    private Command buildCommand(List<PushedFamily> pushed) throws LimitExceededException {
        PushSizeCheck.check(key, pushed, rules.pushLimits());
        for (PushedFamily family : pushed) {
            for (PushedMetric metric : family.metrics()) {
                if (metric.timestamp().isPresent()) {
                    return buildFailureCommand(formatTimestampError(family, metric));
                }
            }
        }
        List<MetricFamily> families = new ArrayList<>(pushed.size());
        Map<String, MetricType> types = new HashMap<>();
        for (PushedFamily family : pushed) {
            if (!ReservedFamilies.isSetByGateway(family.name())) {
                families.add(canonicalize(family));
                if (!family.metrics().isEmpty()) {
                    types.put(family.name(), family.type());
                }
            }
        }
        families.sort((a, b) -> CodePointOrder.compare(a.name(), b.name()));
        Function<String, @Nullable MetricType> typeOf = types::get;
        for (MetricFamily family : families) {
            if (family.metricCount() > 0) {
                checkFamilyName(family.metadata(), typeOf);
            }
        }
        if (!errors.isEmpty()) {
            return buildFailureCommand(errors.build());
        }
        return new Command.Push(
                key, List.copyOf(families), scope, rules.checked(), rules.storeLimits(), source, Optional.empty());
    }

    private static Reason formatTimestampError(PushedFamily family, PushedMetric metric) {
        return Reason.of(
                "pushed metrics must not have timestamps\nmetric \"%s\" %s has the timestamp %s; send the value alone, %s",
                ReasonParts.metric(Utf16.truncate(family.name(), 100)),
                ReasonParts.labels(metric.labels()).truncate(200),
                metric.timestamp().orElseThrow().toString(),
                Reason.ofPublic(
                        metric.isTimestampLikelyPartOfValue()
                                ? "without spaces between its digits"
                                : "or start the gateway with --push.drop-timestamps"));
    }

    private Command buildFailureCommand(Reason reason) {
        return new Command.RecordFailure(key, reason, rules.storeLimits(), source);
    }

    private MetricFamily canonicalize(PushedFamily family) {
        List<PushedMetric> metrics = new ArrayList<>(family.metrics().size());
        for (PushedMetric metric : family.metrics()) {
            metrics.add(labelAndValidate(family, metric));
        }
        metrics.sort(PushedMetric.EXPOSITION_ORDER);
        for (int i = 0; i < metrics.size(); i++) {
            PushedMetric metric = metrics.get(i);
            if (i > 0 && PushedMetric.EXPOSITION_ORDER.compare(metric, metrics.get(i - 1)) == 0) {
                errors.add(() -> Reason.of(
                        "%s was collected before with the same name and label values: this push contains it twice, as %s",
                        describeMetric(family, metric.labels()), formatDuplicateLabels(family, metric.labels())));
            }
            familyBuilder.add(metric.labels(), metric.value());
        }
        return familyBuilder.build(family.metadata());
    }

    /**
     * Formats the pushed labels of the first two metrics that would be stored with the given labels. As pushed, they
     * may differ in labels that the grouping key overrides.
     */
    private String formatDuplicateLabels(PushedFamily family, List<Label> stored) {
        return family.metrics().stream()
                .map(PushedMetric::labels)
                .filter(labels -> withGroupingLabels(labels).equals(stored))
                .limit(2)
                .map(labels -> Utf16.truncate(Label.format(labels), 100))
                .collect(Collectors.joining(" and "));
    }

    /**
     * Returns the labels to store for a pushed metric. Each grouping label replaces the first pushed label with the
     * same name.
     */
    private List<Label> withGroupingLabels(List<Label> pushed) {
        if (pushed.isEmpty()) {
            return groupingLabels;
        }
        Label[] sorted = pushed.toArray(new Label[0]);
        Arrays.sort(sorted, Label.BY_NAME); // keeps the order of labels with the same name
        List<Label> labels = new ArrayList<>(sorted.length + groupingLabels.size());
        int next = 0;
        for (Label grouping : key.labels()) {
            while (next < sorted.length && Label.BY_NAME.compare(sorted[next], grouping) < 0) {
                labels.add(sorted[next++]);
            }
            labels.add(grouping);
            if (next < sorted.length && sorted[next].name().equals(grouping.name())) {
                next++;
            }
        }
        while (next < sorted.length) {
            labels.add(sorted[next++]);
        }
        return keyHasInstance ? labels : PushTimeGauges.withInstanceLabel(labels);
    }

    private void checkMetric(PushedFamily family, PushedMetric metric) {
        List<Label> labels = metric.labels();
        if (!metric.matchesFamilyType()) {
            addError(
                    family,
                    labels,
                    Reason.of("is not a %s", Reason.ofPublic(family.type().name())));
        }
        for (int i = 0; i < labels.size(); i++) {
            String name = labels.get(i).name();
            if (i > 0 && name.equals(labels.get(i - 1).name())) {
                addError(family, labels, Reason.of("has two or more labels with the same name: %s", name));
            } else if (name.startsWith("__")) {
                addError(family, labels, Reason.of("has a label with an invalid name: %s", name));
            } else if (name.indexOf(0) >= 0) {
                addError(family, labels, Reason.of("has NUL in a label name, which Prometheus cannot scrape"));
            } else if (name.equals(SUMMARY_LABEL) && family.type() == MetricType.SUMMARY) {
                addError(family, labels, Reason.of("must not have an explicit \"quantile\" label"));
            } else if (name.equals(HISTOGRAM_LABEL) && family.type().hasBuckets()) {
                // The Pushgateway accepts this, and then exposes two "le" labels on each line.
                addError(family, labels, Reason.of("must not have an explicit \"le\" label"));
            }
        }
    }

    private void addError(PushedFamily family, List<Label> labels, Reason problem) {
        errors.add(() -> Reason.of("%s %s", describeMetric(family, labels), problem));
    }

    private static Reason describeMetric(PushedFamily family, List<Label> labels) {
        return Reason.of("collected metric \"%s\" %s", ReasonParts.metric(family.name()), ReasonParts.labels(labels));
    }

    void checkFamilyName(FamilyMetadata family, Function<String, @Nullable MetricType> types) {
        String name = family.name();
        for (NameClashes.CollidingFamily other : NameClashes.find(name, family.type(), types)) {
            // Each collision is found from both sides. Report it for the family that the Pushgateway would encounter
            // second.
            if (CodePointOrder.compare(other.name(), name) < 0) {
                errors.add(() -> NameClashes.formatCollision(name, family.type(), other.name(), other.type()));
            }
        }
        if (name.indexOf(0) >= 0) {
            errors.add(() -> Reason.of(
                    "metric family %s has NUL in its name, which Prometheus cannot scrape",
                    Reason.ofPublic(name.replace("\0", "\\x00"))));
        }
        if (ReservedFamilies.hasReservedPrefix(name)) {
            errors.add(() -> Reason.of(
                    "metric family %s is reserved: names that begin with %s are the gateway's own",
                    ReasonParts.metric(name), Reason.ofPublic(ReservedFamilies.PREFIX)));
        }
        if (!rules.checked()) {
            return;
        }
        MetricType reservedType = ReservedFamilies.typeOf(name);
        if (reservedType != null && !reservedType.isCompatibleWith(family.type())) {
            errors.add(() -> Reason.of(
                    "gathered metric family %s has type %s but should have %s: the gateway exposes a metric of this name itself",
                    ReasonParts.metric(name),
                    Reason.ofPublic(family.type().name()),
                    Reason.ofPublic(reservedType.name())));
        }
        for (NameClashes.CollidingFamily other : NameClashes.find(name, family.type(), ReservedFamilies::typeOf)) {
            errors.add(() -> Reason.of(
                    "%s: the gateway exposes it itself",
                    NameClashes.formatCollision(name, family.type(), other.name(), other.type())));
        }
    }
}
