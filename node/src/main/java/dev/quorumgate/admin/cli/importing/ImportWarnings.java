package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Collects warnings about data that could not be imported, with a count, a reason and an example for each kind. Not
 * thread-safe.
 */
public final class ImportWarnings {
    private final Map<LossKind, Occurrences> occurrences = new EnumMap<>(LossKind.class);
    private final Set<GroupingKey> incompleteGroups = new HashSet<>();

    /** The kinds of data that an import can lose. */
    public enum LossKind {
        NEVER_PUSHED("groups without any successful push", "they contain only the time of the failure"),
        HIDDEN_LABELS(
                "groups with a family named 'labels'",
                "it hides their grouping labels in the query API; push them again"),
        EMPTY_FAMILIES("families without metrics", "Quorumgate does not store them"),
        TIMESTAMPS("sample timestamps", "Quorumgate does not store sample timestamps"),
        HISTOGRAMS(
                "native and gauge histograms",
                "the query API omits some of their data, and they were missing or different in the scrape; repeat the import"),
        SCRAPE("exemplars, units, created timestamps, native histograms", "only the scrape has them, and it failed"),
        ONLY_SCRAPED(
                "series found only in the scrape", "they were deleted or changed during the import; repeat the import"),
        ONLY_TOLD(
                "series found only in the query API",
                "they were imported; the scrape omits them, or they were pushed during the import");

        private final String description;
        private final String reason;

        LossKind(String description, String reason) {
            this.description = description;
            this.reason = reason;
        }
    }

    private record Occurrences(long count, String example) {}

    /** Returns whether the group has had a successful push and should be imported. Records a warning otherwise. */
    boolean checkImportable(PushgatewayGroup group) {
        if (!group.wasPushed()) {
            add(LossKind.NEVER_PUSHED, Label.format(group.key().labels()));
        }
        return group.wasPushed();
    }

    void add(LossKind loss, String location) {
        add(loss, 1, location);
    }

    void add(LossKind loss, long count, String location) {
        occurrences.merge(
                loss,
                new Occurrences(count, location),
                (old, added) -> new Occurrences(old.count + added.count, old.example));
    }

    /** Records that a selected group lacks some of its series. */
    void markIncomplete(GroupingKey key) {
        incompleteGroups.add(key);
    }

    boolean isIncomplete(GroupingKey key) {
        return incompleteGroups.contains(key);
    }

    /** Returns whether series were left behind, rather than only details such as exemplars. */
    boolean hasOmittedMetrics() {
        return !incompleteGroups.isEmpty() || count(LossKind.HIDDEN_LABELS) > 0;
    }

    long count(LossKind loss) {
        Occurrences entry = occurrences.get(loss);
        return entry == null ? 0 : entry.count;
    }

    /** Appends a table of the warnings to the report. */
    public void appendTo(Report report) {
        Report.Section section = report.addSection("left_behind")
                .addColumn("what", "LEFT BEHIND")
                .addNumberColumn("count")
                .addColumn("why")
                .addColumn("first", "FIRST MET");
        occurrences.forEach((loss, entry) -> section.addRow(
                Cell.of(loss.description), Cell.of(entry.count), Cell.of(loss.reason), Cell.of(entry.example)));
    }
}
