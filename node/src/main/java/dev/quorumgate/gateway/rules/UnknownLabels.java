package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.SpellingSuggestions;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.common.tree.Leaf;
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
import java.util.ArrayList;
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

    private static final int COMPARED_MAX = 50;
    private static final int NAMED_MAX = 10;
    private static final int NAME_LENGTH_MAX = 100;

    private final Set<String> missing;
    private final Set<String> seen = new TreeSet<>();

    private UnknownLabels(List<String> wanted) {
        this.missing = new TreeSet<>(wanted);
    }

    /**
     * Reports the selector's labels that no series of the metric has. Stops scanning once all labels are found, or
     * after {@code bytesMax} bytes.
     */
    static List<String> inSeries(GroupSelector wanted, FamilyIndexEntry metric, StateView view, long bytesMax) {
        UnknownLabels search = new UnknownLabels(
                wanted.matchers().stream().map(LabelMatcher::name).toList());
        long bytes = 0;
        int count = 0;
        for (FamilyIndexEntry.Holders holders : metric.holders()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                for (int i = 0; i < leaf.size(); i++) {
                    Group group = Objects.requireNonNull(view.byKey().get(leaf.key(i)));
                    for (MetricCursor series = group.metrics(metric.name()).cursor(); series.nextMetric(); count++) {
                        if (search.missing.isEmpty() || bytes > bytesMax) {
                            return search.report("none of the first " + count + " series of that metric has");
                        }
                        series.labels().forEach(label -> search.see(label.name()));
                        bytes += series.metricEnd() - series.metricStart();
                    }
                }
            }
        }
        return search.report("no series of that metric has so far");
    }

    /**
     * Reports the label names that no matching group has. Reports nothing if no group matches, because a rule may be
     * added before its job first pushes.
     */
    static List<String> inGroups(List<String> wanted, GroupSelector selector, StateView view) {
        List<Group> groups = new ArrayList<>();
        try {
            Selection selection = Selection.forCommand(selector);
            groups.addAll(selection.from(view.byKey()));
            groups.addAll(selection.from(view.history().gone().byKey()));
        } catch (SelectorTooExpensiveException e) {
            return List.of(); // not worth more time for a warning
        }
        UnknownLabels search = new UnknownLabels(wanted);
        for (int i = 0; i < groups.size() && !search.missing.isEmpty(); i++) {
            groups.get(i).key().names().forEach(search::see);
            if (!groups.get(i).runs().processes().runs().isEmpty()) {
                search.see(HOST);
            }
        }
        return groups.isEmpty() ? List.of() : search.report("no matching group has so far");
    }

    private void see(String name) {
        missing.remove(name);
        if (seen.size() < COMPARED_MAX && !name.equals(GroupingKey.JOB)) {
            seen.add(Utf16.cut(name, NAME_LENGTH_MAX));
        }
    }

    private List<String> report(String absence) {
        return missing.stream()
                .map(name -> "names the label " + GoQuote.quote(name) + ", which " + absence + adviceFor(name))
                .toList();
    }

    /**
     * Suggests existing labels for a missing label. Substring matches count, because libraries add prefixes, as in
     * {@code spring_batch_job_status}.
     */
    private String adviceFor(String name) {
        List<String> similar = seen.stream()
                .filter(known -> known.contains(name)
                        || SpellingSuggestions.likely(name, List.of(known)).isPresent())
                .toList();
        if (!similar.isEmpty()) {
            return "; did you mean " + quoted(similar, " or ") + "?";
        }
        return seen.isEmpty() ? "" : "; their labels include " + quoted(List.copyOf(seen), ", ");
    }

    private static String quoted(List<String> names, String separator) {
        return names.stream().limit(NAMED_MAX).map(GoQuote::quote).collect(Collectors.joining(separator));
    }
}
