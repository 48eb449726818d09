package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.Escaping;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.metrics.write.FamilyEscaper;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * One answer to a scrape: a view and the families of the node, merged by name. For one thread.
 *
 * <p>A scrape never fails because of pushed data, and no scraper refuses it. Data that contradicts other data is left out. If
 * OpenMetrics does not allow some data, the whole answer is in the text format.
 *
 * <p>What the cache lacks is rendered while it is sent, so the memory of a scrape does not depend on the size of a group or a block.
 */
public final class Scrape {
    private final MergedFamilies exposure;
    private final ExpositionFormat format;
    private final ScrapeCache cache;
    private final boolean isOfAllGroups;
    private int familiesWithDroppedSeries;

    /**
     * Prepares an answer from this view.
     *
     * @param ownFamilies families of the node, with unique names
     * @param wanted the requested format
     */
    public Scrape(StateView groups, Collection<MetricFamily> ownFamilies, ExpositionFormat wanted, ScrapeCache cache) {
        this.cache = cache;
        this.isOfAllGroups = !groups.isPartial();
        this.exposure = new MergedFamilies(groups, ownFamilies, wanted, cache);
        this.format = exposure.needsText() ? wanted.asText() : wanted;
    }

    /** Returns the format of the answer. */
    public ExpositionFormat format() {
        return format;
    }

    /** Writes the answer. The stream remains open. */
    public void write(Compression compression, OutputStream out) throws IOException {
        familiesWithDroppedSeries = 0;
        ScrapeCache.Form form = new ScrapeCache.Form(format.encoding(), compression);
        long number = cache.begin(form);
        try (ResponseSink sink = compression.sink(out)) {
            ScrapeOutput output = new ScrapeOutput(sink, form);
            FamilyWriter writer = FamilyWriter.of(format.encoding(), output.buffer());
            exposure.forEach(family -> write(family, writer, output));
            writer.end();
            output.buffer().drain();
            sink.finish();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        cache.sweep(number, isOfAllGroups);
    }

    /** Returns how many families the last {@link #write} left out, completely or in part. */
    public int hiddenFamilies() {
        return exposure.hiddenFamilies() + familiesWithDroppedSeries;
    }

    private void write(ExposedFamily family, FamilyWriter writer, ScrapeOutput output) {
        if (format.escaping() != Escaping.ALLOW_UTF8 && family.hasForeignLabels()) {
            writeEscaped(family, writer);
            return;
        }
        Consumer<MetricFamily> metrics = writer.begin(family, family::protobufLength);
        if (family.isRenamed()) {
            family.forEachPart(metrics); // the cache has the lines with the unescaped name
        } else {
            family.own().ifPresent(metrics);
            family.forEachBlock(block -> output.sendBlock(block.cached(), () -> block.forEach(metrics)));
        }
        writer.endFamily();
    }

    /** The series that can be exposed depend on those of all groups, so nothing is kept. Few scrapers request this. */
    private void writeEscaped(ExposedFamily family, FamilyWriter writer) {
        FamilyEscaper escaper = new FamilyEscaper(family::forEachPart, format.escaping());
        familiesWithDroppedSeries += escaper.hasDroppedSeries() ? 1 : 0;
        if (escaper.hasSeries()) {
            escaper.forEachEscaped(writer.begin(family, () -> {
                long[] sum = {0};
                escaper.forEachEscaped(series -> sum[0] += series.byteCount());
                return sum[0];
            }));
            writer.endFamily();
        }
    }
}
