package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.util.EnumMap;
import java.util.Map;

/**
 * Collects warnings about data that could not be imported, with a count, a reason and an example for each kind. Not
 * thread-safe.
 */
public final class ImportWarnings {
    private final Map<Loss, Met> met = new EnumMap<>(Loss.class);

    /** The kinds of data that an import can lose. */
    public enum Loss {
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

        private final String what;
        private final String why;

        Loss(String what, String why) {
            this.what = what;
            this.why = why;
        }
    }

    private record Met(long count, String first) {}

    /** Returns whether the group has had a successful push and should be imported. Records a warning otherwise. */
    boolean admits(PushgatewayGroup group) {
        if (!group.wasPushed()) {
            add(Loss.NEVER_PUSHED, Label.format(group.key().labels()));
        }
        return group.wasPushed();
    }

    void add(Loss loss, String where) {
        add(loss, 1, where);
    }

    void add(Loss loss, long count, String where) {
        met.merge(loss, new Met(count, where), (old, more) -> new Met(old.count + more.count, old.first));
    }

    long count(Loss loss) {
        Met found = met.get(loss);
        return found == null ? 0 : found.count;
    }

    /** Appends a table of the warnings to the report. */
    public void appendTo(Report report) {
        Report.Section section = report.section("left_behind")
                .column("what", "LEFT BEHIND")
                .number("count")
                .column("why")
                .column("first", "FIRST MET");
        met.forEach((loss, found) ->
                section.row(Cell.of(loss.what), Cell.of(found.count), Cell.of(loss.why), Cell.of(found.first)));
    }
}
