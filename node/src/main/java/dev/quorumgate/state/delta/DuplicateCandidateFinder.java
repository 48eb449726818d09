package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.LabelNameSets;
import dev.quorumgate.state.view.SeriesFinder;
import dev.quorumgate.state.view.WorkBudget;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the groups that can have the series of one family, one series after the other.
 *
 * <p>A series has the grouping labels of its group. So a series with the labels L can be only in groups whose grouping labels are all contained in L.
 * For each set of label names that grouping keys use, exactly one such key is possible. Neighbouring series mostly give the same keys, so labels are
 * decoded only where they differ. For one use.
 */
final class DuplicateCandidateFinder {
    private static final long LOOK_UP_STEPS = 6;
    private static final long FIRST_TRIAL_STEPS = 256;

    private final GroupsDelta groups;
    private final SortedTree<GroupingKey, Integer> holders;
    private final List<String> ownNames;
    private final String name;
    private final MetricCursor series;
    private final MetricCursor previous;
    private final Map<GroupingKey, Candidate> candidates = new TreeMap<>();

    private boolean hasSeries;
    private boolean hasPrevious;

    /** The sets that the label names of the previous series contain. */
    private List<LabelNameSets.Contained> sets = List.of();

    /** For each of these sets, the group that can have the previous series; null if it does not have the family. */
    private @Nullable Candidate[] candidateOfSet = {};

    /** For each label, whether its value differs from that in the previous series. */
    private boolean[] isChanged = {};

    private long work;

    /** A group that has the family, and may have one of the series. */
    private static final class Candidate {
        final SeriesFinder finder;
        boolean isDuplicate;

        Candidate(SeriesFinder finder) {
            this.finder = finder;
        }
    }

    DuplicateCandidateFinder(
            GroupsDelta groups, SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily held) {
        this.groups = groups;
        this.holders = holders;
        this.ownNames = key.names();
        this.name = held.name();
        this.series = held.family().cursor();
        this.previous = new MetricCursor();
        this.hasSeries = series.nextMetric();
    }

    boolean isComplete() {
        return !hasSeries;
    }

    /** Returns the work so far, in the bytes of {@link EntryWorkMeter}. */
    long work() {
        return work;
    }

    /** Returns the sorted keys of the groups that have one of the series so far. */
    List<GroupingKey> duplicates() {
        return candidates.entrySet().stream()
                .filter(each -> each.getValue().isDuplicate)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Does some more work, usually that of one series. */
    void advance() {
        work += EntryWorkMeter.STEP_BYTES / 2 + series.valueStart() - series.labelsStart();
        if (!compareWithPrevious() && !findSets()) {
            return;
        }
        List<Label> labels = List.of();
        for (int i = 0; i < sets.size(); i++) {
            work += sets.get(i).size();
            if (sets.get(i).hasAnyOf(isChanged)) {
                labels = labels.isEmpty() ? decodedLabels() : labels;
                candidateOfSet[i] = candidate(sets.get(i).keyFrom(labels));
            }
            Candidate candidate = candidateOfSet[i];
            if (candidate != null && !candidate.isDuplicate) {
                candidate.isDuplicate = candidate.finder.has(series);
                work += candidate.finder.takeWork();
            }
        }
        previous.moveTo(series);
        hasPrevious = true;
        hasSeries = series.nextMetric();
    }

    /** Returns whether the series has the label names of the previous one. If so, it sets {@link #isChanged}. */
    private boolean compareWithPrevious() {
        if (!hasPrevious) {
            return false;
        }
        for (int i = 0; i < isChanged.length; i++) {
            if (!series.nextLabel()
                    || !previous.nextLabel()
                    || !Arrays.equals(
                            series.bytes(),
                            series.labelNameStart(),
                            series.labelNameEnd(),
                            previous.bytes(),
                            previous.labelNameStart(),
                            previous.labelNameEnd())) {
                return false;
            }
            isChanged[i] = !Arrays.equals(
                    series.bytes(),
                    series.labelValueStart(),
                    series.labelValueEnd(),
                    previous.bytes(),
                    previous.labelValueStart(),
                    previous.labelValueEnd());
        }
        return !series.nextLabel();
    }

    /** Finds the sets for new label names. Returns false if that is too much work for one attempt; the next one may then do more. */
    private boolean findSets() {
        hasPrevious = false;
        List<String> names = decodedLabels().stream().map(Label::name).toList();
        WorkBudget trial =
                new WorkBudget(FIRST_TRIAL_STEPS + groups.containedSets().stepsOfFailedTrials());
        sets = groups.containedSets().of(names, ownNames, trial);
        work += trial.spent() * EntryWorkMeter.STEP_BYTES;
        candidateOfSet = new Candidate[sets.size()];
        isChanged = new boolean[names.size()];
        Arrays.fill(isChanged, true);
        return !trial.isExceeded();
    }

    private List<Label> decodedLabels() {
        List<Label> labels = series.labels();
        work += labels.size() * EntryWorkMeter.STEP_BYTES / 2;
        return labels;
    }

    private @Nullable Candidate candidate(GroupingKey key) {
        work += (LOOK_UP_STEPS + key.labels().size()) * EntryWorkMeter.STEP_BYTES + 4L * key.encoded().length;
        Candidate known = candidates.get(key);
        if (known == null && holders.get(key) != null) {
            GroupFamily other = groups.held(key, name);
            work += DuplicateSeries.workToRead(other);
            known = new Candidate(new SeriesFinder(other));
            candidates.put(key, known);
        }
        return known;
    }
}
