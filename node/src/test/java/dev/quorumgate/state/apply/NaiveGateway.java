package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.Selectors;
import dev.quorumgate.state.view.TestStateViews;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A minimal reference model of the state machine, for logs in which every push is checked for consistency. Like the
 * Pushgateway, it compares each push with all stored metrics.
 */
final class NaiveGateway implements Command.Visitor<String> {
    private static final class NaiveGroup {
        final TreeMap<String, MetricFamily> families = new TreeMap<>();
        long pushTime;
        long failureTime;

        NaiveGroup copy() {
            NaiveGroup copy = new NaiveGroup();
            copy.families.putAll(families);
            copy.pushTime = pushTime;
            copy.failureTime = failureTime;
            return copy;
        }
    }

    private final boolean isUntypedCompatible;
    private Map<GroupingKey, NaiveGroup> groups = new TreeMap<>();
    private long time;

    /**
     * Creates an empty model.
     *
     * @param isUntypedCompatible true if untyped families are compatible with counters and gauges
     */
    NaiveGateway(boolean isUntypedCompatible) {
        this.isUntypedCompatible = isUntypedCompatible;
    }

    /** Applies a batch and returns each command's outcome in the format of {@link #describe}. */
    List<String> apply(Batch batch) {
        time = Math.max(time, batch.proposedAtNanos());
        List<String> outcomes = new ArrayList<>();
        for (Command command : batch.commands()) {
            outcomes.add(command.accept(this));
        }
        return outcomes;
    }

    /** Formats an outcome for comparison, omitting its human-readable messages. */
    static String describe(Outcome outcome) {
        if (outcome instanceof Outcome.Accepted accepted) {
            Hint hint = accepted.hint().orElse(null);
            return "deleted " + accepted.deletedGroups()
                    + (hint instanceof Hint.NoSuchGroup noSuchGroup ? " of " + noSuchGroup : "");
        }
        return outcome instanceof Outcome.Rejected rejected
                ? "refused " + rejected.position() + " " + rejected.cause()
                : outcome.toString();
    }

    @Override
    public String visitPush(Command.Push push) {
        Outcome.Cause refusal = tryPush(push);
        return refusal == null ? "deleted 0" : reject(push, 0, refusal);
    }

    @Override
    public String visitPushGroups(Command.PushGroups command) {
        Map<GroupingKey, NaiveGroup> before = groups;
        for (int i = 0; i < command.pushes().size(); i++) {
            Outcome.Cause refusal = tryPush(command.pushes().get(i));
            if (refusal != null) {
                groups = before;
                return reject(command.pushes().get(i), i, refusal);
            }
        }
        return "deleted 0";
    }

    private String reject(Command.Push push, int position, Outcome.Cause cause) {
        if (cause != Outcome.Cause.LIMIT) {
            visitRecordFailure(new Command.RecordFailure(push.key(), Reason.NONE, push.limits(), ""));
        }
        return "refused " + position + " " + cause;
    }

    private Outcome.@Nullable Cause tryPush(Command.Push push) {
        Map<GroupingKey, NaiveGroup> next = copy();
        NaiveGroup group = next.computeIfAbsent(push.key(), any -> new NaiveGroup());
        if (push.scope() == Command.Scope.GROUP) {
            group.families.clear();
        }
        for (MetricFamily family : push.families()) {
            group.families.remove(family.name());
            if (family.metricCount() > 0) {
                group.families.put(family.name(), family);
            }
        }
        group.pushTime = time;
        if (exceedsLimits(next, push.limits())) {
            return Outcome.Cause.LIMIT;
        }
        if (push.checked() && !isConsistent(next)) {
            return Outcome.Cause.INCONSISTENT;
        }
        groups = next;
        return null;
    }

    @Override
    public String visitRecordFailure(Command.RecordFailure failure) {
        Map<GroupingKey, NaiveGroup> next = copy();
        next.computeIfAbsent(failure.key(), any -> new NaiveGroup()).failureTime = time;
        boolean mayBeNew = failure.limits().equals(StoreLimits.UNLIMITED);
        if (isConsistent(next) && (mayBeNew || groups.containsKey(failure.key()))) {
            groups = next;
        }
        return "refused 0 INCONSISTENT";
    }

    @Override
    public String visitResume(Command.Resume resume) {
        throw new UnsupportedOperationException("these logs are too small for a backlog");
    }

    @Override
    public String visitRecordRefusal(Command.RecordRefusal refusal) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String visitPing(Command.Ping ping) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String visitSetPauses(Command.SetPauses pauses) {
        throw new UnsupportedOperationException("the model has no pauses");
    }

    @Override
    public String visitExport(Command.Export export) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String visitDelete(Command.Delete delete) {
        if (groups.remove(delete.key()) != null) {
            return "deleted 1";
        }
        long jobGroupCount = groups.keySet().stream()
                .filter(key -> key.job().equals(delete.key().job()))
                .count();
        return "deleted 0 of " + new Hint.NoSuchGroup((int) jobGroupCount);
    }

    @Override
    public String visitDeleteMatching(Command.DeleteMatching delete) {
        List<GroupingKey> matching = groups.keySet().stream()
                .filter(key -> Selectors.matches(delete.selector(), key))
                .toList();
        if (Selectors.expectedMatchCost(delete.selector(), groups.keySet()) > delete.stepsMax()) {
            return "refused 0 LIMIT";
        }
        if (delete.expectedCount().orElse(matching.size()) != matching.size()) {
            return new Outcome.UnexpectedCount(matching.size()).toString();
        }
        matching.forEach(groups::remove);
        return "deleted " + matching.size();
    }

    @Override
    public String visitWipe(Command.Wipe wipe) {
        int count = groups.size();
        groups.clear();
        return "deleted " + count;
    }

    private boolean exceedsLimits(Map<GroupingKey, NaiveGroup> next, StoreLimits limits) {
        boolean groupsGrow = next.size() > groups.size() && next.size() > limits.groups();
        return groupsGrow || (countSeries(next) > countSeries(groups) && countSeries(next) > limits.series());
    }

    private static long countSeries(Map<GroupingKey, NaiveGroup> groups) {
        return allFamilies(groups).values().stream()
                .flatMap(List::stream)
                .mapToLong(MetricFamily::metricCount)
                .sum();
    }

    /**
     * Returns the series in the format of {@link TestStateViews#exposedSeries}, including each group's push time and
     * failure time gauges.
     */
    List<String> exposedSeries() {
        List<String> series = new ArrayList<>();
        allFamilies(groups).forEach((name, families) -> {
            MetricType type = families.stream()
                    .map(MetricFamily::type)
                    .filter(each -> each != MetricType.UNTYPED)
                    .findFirst()
                    .orElse(MetricType.UNTYPED);
            for (MetricFamily family : families) {
                for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                    series.add(name + " " + type + " " + Label.format(metric.labels()));
                }
            }
        });
        return series;
    }

    List<String> pushAndFailureTimes() {
        List<String> times = new ArrayList<>();
        groups.forEach((key, group) -> times.add(key + " " + group.pushTime + " " + group.failureTime));
        return times;
    }

    private boolean isConsistent(Map<GroupingKey, NaiveGroup> groups) {
        Map<String, List<MetricFamily>> familiesByName = allFamilies(groups);
        Map<String, MetricType> types = new HashMap<>();
        for (Map.Entry<String, List<MetricFamily>> entry : familiesByName.entrySet()) {
            Set<List<Label>> series = new HashSet<>();
            for (MetricFamily family : entry.getValue()) {
                MetricType earlierType = types.getOrDefault(entry.getKey(), family.type());
                if (isUntypedCompatible ? !earlierType.isCompatibleWith(family.type()) : earlierType != family.type()) {
                    return false;
                }
                types.put(entry.getKey(), earlierType == MetricType.UNTYPED ? family.type() : earlierType);
                for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
                    if (!series.add(metric.labels())) {
                        return false;
                    }
                }
            }
        }
        for (Map.Entry<String, MetricType> entry : types.entrySet()) {
            String name = entry.getKey();
            boolean hasBuckets =
                    entry.getValue() == MetricType.HISTOGRAM || entry.getValue() == MetricType.GAUGE_HISTOGRAM;
            if ((hasBuckets || entry.getValue() == MetricType.SUMMARY)
                    && (types.containsKey(name + "_sum") || types.containsKey(name + "_count"))) {
                return false;
            }
            if (hasBuckets && types.containsKey(name + "_bucket")) {
                return false;
            }
        }
        return true;
    }

    private static Map<String, List<MetricFamily>> allFamilies(Map<GroupingKey, NaiveGroup> groups) {
        TreeMap<String, List<MetricFamily>> familiesByName = new TreeMap<>();
        groups.forEach((key, group) -> {
            for (MetricFamily family : List.of(
                    PushTimeGauges.pushTimeGauge(key, group.pushTime),
                    PushTimeGauges.failureTimeGauge(key, group.failureTime))) {
                familiesByName
                        .computeIfAbsent(family.name(), any -> new ArrayList<>())
                        .add(family);
            }
            group.families.forEach((name, family) -> familiesByName
                    .computeIfAbsent(name, any -> new ArrayList<>())
                    .add(family));
        });
        return familiesByName;
    }

    private Map<GroupingKey, NaiveGroup> copy() {
        TreeMap<GroupingKey, NaiveGroup> copy = new TreeMap<>();
        groups.forEach((key, group) -> copy.put(key, group.copy()));
        return copy;
    }

    @Override
    public String visitDeleteGroups(Command.DeleteGroups command) {
        throw new UnsupportedOperationException("TrashTest checks this command");
    }

    @Override
    public String visitRestore(Command.Restore command) {
        throw new UnsupportedOperationException("TrashTest checks this command");
    }

    @Override
    public String visitSetRules(Command.SetRules command) {
        throw new UnsupportedOperationException("RulesModelTest checks this command");
    }

    @Override
    public String visitChangeSeries(Command.ChangeSeries change) {
        throw new UnsupportedOperationException("TotalsModelTest has the model for series");
    }

    @Override
    public String visitRestoreSeries(Command.RestoreSeries restore) {
        throw new UnsupportedOperationException("TotalsModelTest has the model for series");
    }

    @Override
    public String visitKeyedPush(Command.KeyedPush keyed) {
        return visitPush(keyed.push());
    }

    @Override
    public String visitExpire(Command.Expire command) {
        throw new UnsupportedOperationException("RulesModelTest checks this command");
    }

    @Override
    public String visitRequest(Command.Request command) {
        throw new UnsupportedOperationException("RulesModelTest checks this command");
    }
}
