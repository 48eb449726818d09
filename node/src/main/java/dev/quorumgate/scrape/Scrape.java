package dev.quorumgate.scrape;

import dev.quorumgate.exposition.write.ExpositionFormat;
import dev.quorumgate.exposition.write.FamilyEscaper;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.model.MetricFamily;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * One answer to a scrape: a view and the families of the node, merged by name. For one thread.
 *
 * <p>A scrape never fails because of pushed data, and no scraper refuses it. Data that contradicts other data is left out. If
 * OpenMetrics does not allow some data, the whole answer is in the text format.
 */
public final class Scrape {
    private final Exposure exposure;
    private final ExpositionFormat format;
    private int familiesWithDroppedSeries;

    /**
     * Prepares an answer from this view.
     *
     * @param ownFamilies families of the node, with unique names
     * @param wanted the requested format
     */
    public Scrape(Groups groups, Collection<MetricFamily> ownFamilies, ExpositionFormat wanted) {
        exposure = Exposure.of(groups, ownFamilies, wanted.escaping());
        boolean isNotExpressible =
                wanted.encoding() == ExpositionFormat.Encoding.OPENMETRICS && !exposure.isAllowedInOpenMetrics();
        format = isNotExpressible ? wanted.asText() : wanted;
    }

    /** Returns the format of the answer. */
    public ExpositionFormat format() {
        return format;
    }

    /** Writes the answer. The stream remains open. */
    public void write(Compression compression, OutputStream out) throws IOException {
        familiesWithDroppedSeries = 0;
        try (Sink sink = compression.sink(out)) {
            FamilyWriter writer = FamilyWriter.of(format.encoding(), sink);
            for (ExposedFamily family : exposure.families()) {
                if (family.isChangedBy(format.escaping())) {
                    writeEscaped(family, writer);
                } else {
                    writer.write(family, family.own().map(List::of).orElse(List.of()), family.leaves());
                }
            }
            writer.end();
        }
    }

    /** Returns how many families the last {@link #write} left out, completely or in part. */
    public int hiddenFamilies() {
        return exposure.hiddenFamilies() + familiesWithDroppedSeries;
    }

    /** The series that can be exposed depend on those of all groups, so nothing is kept. Few scrapers request this. */
    private void writeEscaped(ExposedFamily family, FamilyWriter writer) throws IOException {
        List<MetricFamily> unescaped = new ArrayList<>();
        family.own().ifPresent(unescaped::add);
        for (RenderedLeaf leaf : family.leaves()) {
            unescaped.addAll(leaf.families());
        }
        FamilyEscaper escaper = new FamilyEscaper(family.name(), format.escaping());
        unescaped.forEach(escaper::reserve);
        List<MetricFamily> escaped = new ArrayList<>();
        for (MetricFamily each : unescaped) {
            escaped.add(escaper.escape(each));
        }
        familiesWithDroppedSeries += escaper.hasDroppedSeries() ? 1 : 0;
        if (escaped.stream().anyMatch(each -> each.metricCount() > 0)) {
            writer.write(family, escaped, List.of());
        }
    }
}
