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

/** Looks for the labels that a setting names. Each one that is missing gets the end of a sentence, with the labels that may be meant. */
final class UnknownLabels {
    /** {@code run_labels} knows the host of an OTLP process under this name, although that is no grouping label. */
    private static final String HOST = JobSettings.HOST;

    private static final int COMPARED_MAX = 50;
    private static final int NAMED_MAX = 10;
    private static final int NAME_LENGTH_MAX = 100;

    private final Set<String> missing;
    private final Set<String> seen = new TreeSet<>();

    private UnknownLabels(List<String> wanted) {
        this.missing = new TreeSet<>(wanted);
    }

    /** Reads the series of a metric until it has found the labels of all matchers, or has read this many bytes. */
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

    /** Finds nothing while no group matches, because a rule may come before its job. */
    static List<String> inGroups(List<String> wanted, GroupSelector selector, StateView view) {
        List<Group> groups = new ArrayList<>();
        try {
            Selection selection = Selection.forCommand(selector);
            groups.addAll(selection.from(view.byKey()));
            groups.addAll(selection.from(view.history().gone().byKey()));
        } catch (SelectorTooExpensiveException e) {
            return List.of(); // a warning is not worth more time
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

    /** Libraries put a prefix before a label, as in spring_batch_job_status. */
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
