package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.state.view.EntryWorkLimiter;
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
 * Finds duplicates of one family's series by looking up, series by series, the groups that could contain them.
 *
 * <p>Every series carries its group's grouping labels, so it can only be in a group whose grouping labels are a subset
 * of the series' labels. Each set of grouping label names in use therefore yields exactly one candidate key. Adjacent
 * series usually yield the same keys, so labels are decoded only where they differ. Single-use.
 */
final class DuplicateCandidateFinder {
    private static final long LOOKUP_STEPS = 6;
    private static final long FIRST_TRIAL_STEPS = 256;

    private final GroupsDelta groups;
    private final SortedTree<GroupingKey, Integer> holders;
    private final List<String> keyLabelNames;
    private final String name;
    private final MetricCursor series;
    private final MetricCursor previous;
    private final Map<GroupingKey, Candidate> candidates = new TreeMap<>();

    private boolean hasSeries;
    private boolean hasPrevious;

    /** The sets of grouping label names that are subsets of the previous series' label names. */
    private List<LabelNameSets.Subset> labelSubsets = List.of();

    /**
     * For each element of {@link #labelSubsets}, the group that could contain the previous series, or null if that
     * group lacks the family.
     */
    private @Nullable Candidate[] candidateBySubset = {};

    /** For each label of the current series, whether its value differs from the previous series. */
    private boolean[] isChanged = {};

    private long workBytes;

    /** A group that has a family of the same name, and may therefore contain a duplicate series. */
    private static final class Candidate {
        final SeriesFinder finder;
        boolean isDuplicate;

        Candidate(SeriesFinder finder) {
            this.finder = finder;
        }
    }

    DuplicateCandidateFinder(
            GroupsDelta groups, SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily family) {
        this.groups = groups;
        this.holders = holders;
        this.keyLabelNames = key.labelNames();
        this.name = family.name();
        this.series = family.family().cursor();
        this.previous = new MetricCursor();
        this.hasSeries = series.nextMetric();
    }

    boolean isComplete() {
        return !hasSeries;
    }

    /** Returns the work done so far, in bytes as counted by {@link EntryWorkLimiter}. */
    long workBytes() {
        return workBytes;
    }

    /** Returns the sorted keys of the groups in which a duplicate series has been found so far. */
    List<GroupingKey> duplicates() {
        return candidates.entrySet().stream()
                .filter(each -> each.getValue().isDuplicate)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Advances the search, usually by one series. */
    void advance() {
        workBytes += EntryWorkLimiter.BYTES_PER_UNIT / 2 + series.valueStart() - series.labelsStart();
        if (!compareLabelsWithPrevious() && !tryFindLabelSubsets()) {
            return;
        }
        List<Label> labels = List.of();
        for (int i = 0; i < labelSubsets.size(); i++) {
            workBytes += labelSubsets.get(i).size();
            if (labelSubsets.get(i).containsMarkedLabel(isChanged)) {
                labels = labels.isEmpty() ? decodeLabels() : labels;
                candidateBySubset[i] = findCandidate(labelSubsets.get(i).toGroupingKey(labels));
            }
            Candidate candidate = candidateBySubset[i];
            if (candidate != null && !candidate.isDuplicate) {
                candidate.isDuplicate = candidate.finder.contains(series);
                workBytes += candidate.finder.getAndResetWork();
            }
        }
        previous.moveTo(series);
        hasPrevious = true;
        hasSeries = series.nextMetric();
    }

    /**
     * Returns whether the current and previous series have the same label names, and if so, updates {@link #isChanged}.
     */
    private boolean compareLabelsWithPrevious() {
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

    /**
     * Computes {@link #labelSubsets} for the current series' label names. Returns false if the attempt exceeds its work
     * budget; the next attempt then gets a larger budget.
     */
    private boolean tryFindLabelSubsets() {
        hasPrevious = false;
        List<String> names = decodeLabels().stream().map(Label::name).toList();
        WorkBudget budget =
                new WorkBudget(FIRST_TRIAL_STEPS + groups.labelSubsets().abortedSearchWork());
        labelSubsets = groups.labelSubsets().findSubsets(names, keyLabelNames, budget);
        workBytes += budget.unitsSpent() * EntryWorkLimiter.BYTES_PER_UNIT;
        candidateBySubset = new Candidate[labelSubsets.size()];
        isChanged = new boolean[names.size()];
        Arrays.fill(isChanged, true);
        return !budget.isExceeded();
    }

    private List<Label> decodeLabels() {
        List<Label> labels = series.labels();
        workBytes += labels.size() * EntryWorkLimiter.BYTES_PER_UNIT / 2;
        return labels;
    }

    private @Nullable Candidate findCandidate(GroupingKey key) {
        workBytes += (LOOKUP_STEPS + key.labels().size()) * EntryWorkLimiter.BYTES_PER_UNIT + 4L * key.encoded().length;
        Candidate candidate = candidates.get(key);
        if (candidate == null && holders.get(key) != null) {
            GroupFamily other = groups.requireFamily(key, name);
            workBytes += DuplicateSeriesSearch.estimateReadCost(other);
            candidate = new Candidate(new SeriesFinder(other));
            candidates.put(key, candidate);
        }
        return candidate;
    }
}
