package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.SpellingSuggestions;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds labels that a rule setting names but the stored data lacks. Each finding is the tail of a warning message, and
 * suggests similar label names.
 */
final class UnknownLabels {
    /**
     * The name by which {@code run_labels} refers to the host of an OTLP process, although the host is not a grouping
     * label.
     */
    private static final String HOST = JobSettings.HOST;

    private static final int CANDIDATES_MAX = 50;
    private static final int LISTED_NAMES_MAX = 10;
    private static final int NAME_LENGTH_MAX = 100;

    private final Set<String> missingNames;
    private final Set<String> seenNames = new TreeSet<>();

    private UnknownLabels(List<String> labelNames) {
        this.missingNames = new TreeSet<>(labelNames);
    }

    /**
     * Reports the selector's labels that no series of the metric has. Stops scanning once all labels are found, or
     * after {@code bytesMax} bytes.
     */
    static List<String> findInSeries(GroupSelector selector, FamilyIndexEntry metric, StateView view, long bytesMax) {
        UnknownLabels search = new UnknownLabels(
                selector.matchers().stream().map(LabelMatcher::name).toList());
        long bytes = 0;
        int count = 0;
        for (FamilyIndexEntry.TypedGroups holders : metric.groupsByType()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                for (int i = 0; i < leaf.size(); i++) {
                    Group group = Objects.requireNonNull(view.byKey().get(leaf.key(i)));
                    for (MetricCursor series = group.metrics(metric.name()).cursor(); series.nextMetric(); count++) {
                        if (search.missingNames.isEmpty() || bytes > bytesMax) {
                            return search.formatFindings("none of the first " + count + " series of that metric has");
                        }
                        series.labels().forEach(label -> search.recordLabel(label.name()));
                        bytes += series.metricEnd() - series.metricStart();
                    }
                }
            }
        }
        return search.formatFindings("no series of that metric has so far");
    }

    /**
     * Reports the label names that no matching group has. Reports nothing if no group matches, because a rule may be
     * added before its job first pushes.
     */
    static List<String> findInGroups(List<String> labelNames, GroupSelector selector, StateView view) {
        UnknownLabels search = new UnknownLabels(labelNames);
        try {
            Selection selection = Selection.forRead(selector);
            boolean hasGroups = search.recordLabels(view.byKey(), selector, selection);
            hasGroups |= search.recordLabels(view.history().tombstones().byKey(), selector, selection);
            return hasGroups ? search.formatFindings("no matching group has so far") : List.of();
        } catch (SelectorTooExpensiveException e) {
            return List.of(); // not worth more time for a warning
        }
    }

    /** Records the labels of the matching groups until none is missing, and returns whether it has seen a group. */
    private boolean recordLabels(SortedTree<GroupingKey, Group> groups, GroupSelector selector, Selection selection)
            throws SelectorTooExpensiveException {
        if (missingNames.isEmpty()) {
            return false;
        }
        boolean hasGroups = false;
        SortedTree<GroupingKey, Group> candidates = selector.exactJobName()
                .map(job ->
                        groups.range(GroupingKey.ofJob(job), key -> key.job().equals(job)))
                .orElse(groups);
        for (Leaf<GroupingKey, Group> leaf : candidates) {
            for (int i = 0; i < leaf.size() && !missingNames.isEmpty(); i++) {
                if (selector.mayMatch(leaf.key(i)) && selection.isSelected(leaf.key(i))) {
                    hasGroups = true;
                    leaf.key(i).labelNames().forEach(this::recordLabel);
                    if (!leaf.value(i).runs().processes().runs().isEmpty()) {
                        recordLabel(HOST);
                    }
                }
            }
        }
        return hasGroups;
    }

    private void recordLabel(String name) {
        missingNames.remove(name);
        if (seenNames.size() < CANDIDATES_MAX && !name.equals(GroupingKey.JOB)) {
            seenNames.add(Utf16.truncate(name, NAME_LENGTH_MAX));
        }
    }

    private List<String> formatFindings(String absenceClause) {
        return missingNames.stream()
                .map(name ->
                        "names the label " + GoQuote.quote(name) + ", which " + absenceClause + suggestLabels(name))
                .toList();
    }

    /**
     * Suggests existing labels for a missing label. Substring matches count, because libraries add prefixes, as in
     * {@code spring_batch_job_status}.
     */
    private String suggestLabels(String name) {
        List<String> similar = seenNames.stream()
                .filter(candidate -> candidate.contains(name)
                        || SpellingSuggestions.findLikelyMatch(name, List.of(candidate))
                                .isPresent())
                .toList();
        if (!similar.isEmpty()) {
            return "; did you mean " + quoteNames(similar, " or ") + "?";
        }
        return seenNames.isEmpty() ? "" : "; their labels include " + quoteNames(List.copyOf(seenNames), ", ");
    }

    private static String quoteNames(List<String> names, String separator) {
        return names.stream().limit(LISTED_NAMES_MAX).map(GoQuote::quote).collect(Collectors.joining(separator));
    }
}
