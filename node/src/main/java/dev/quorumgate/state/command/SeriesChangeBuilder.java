package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Collects series of one group into a {@link Command.ChangeSeries}. Single-use and not thread-safe. */
public final class SeriesChangeBuilder {
    /** The maximum number of series per command item. Items are small because a command can pause only between them. */
    private static final int ITEM_SERIES_MAX = 64;

    private static final int ITEM_BYTES_MAX = 8 << 10;

    private final GroupingKey key;
    private final List<MetricFamily> items = new ArrayList<>();
    private long seriesCount;

    public SeriesChangeBuilder(GroupingKey key) {
        this.key = key;
    }

    /** Selects a whole family, including any series added before the command is applied. */
    public void addFamily(MetricFamily family) {
        items.add(MetricFamily.empty(nameOnlyMetadata(family)));
        seriesCount += family.metricCount();
    }

    /** Selects the series that satisfy a predicate. The predicate may read the cursor's labels. */
    public void addMatching(MetricFamily family, Predicate<MetricCursor> isSelected) {
        MetricFamily.Builder item = new MetricFamily.Builder();
        int seriesInItem = 0;
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (isSelected.test(metric)) {
                item.addLabels(metric);
                seriesCount++;
                if (++seriesInItem == ITEM_SERIES_MAX || item.byteCount() >= ITEM_BYTES_MAX) {
                    items.add(item.build(nameOnlyMetadata(family)));
                    seriesInItem = 0;
                }
            }
        }
        if (seriesInItem > 0) {
            items.add(item.build(nameOnlyMetadata(family)));
        }
    }

    public long seriesCount() {
        return seriesCount;
    }

    public Command.ChangeSeries build(Command.SeriesAction action) {
        return new Command.ChangeSeries(key, action, items, OptionalLong.empty(), false);
    }

    private static FamilyMetadata nameOnlyMetadata(MetricFamily family) {
        return FamilyMetadata.of(family.name(), MetricType.UNTYPED);
    }
}
