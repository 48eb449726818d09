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
 * A single scrape response: the pushed families of a state view and the node's own families, merged by name. Not
 * thread-safe.
 *
 * <p>Pushed data never makes a scrape fail, or a scraper reject it. Conflicting data is omitted. If any data is invalid
 * in OpenMetrics, the whole response uses the text format.
 *
 * <p>Uncached data is streamed as it is rendered, so memory usage does not depend on the size of a group or a block.
 */
public final class Scrape {
    private final MergedFamilies exposure;
    private final ExpositionFormat format;
    private final ScrapeCache cache;
    private final boolean isOfAllGroups;
    private int familiesWithDroppedSeries;

    /**
     * Prepares a scrape response for a state view.
     *
     * @param ownFamilies the node's own metric families, with unique names
     * @param wanted the format that the scraper requested
     */
    public Scrape(StateView groups, Collection<MetricFamily> ownFamilies, ExpositionFormat wanted, ScrapeCache cache) {
        this.cache = cache;
        this.isOfAllGroups = !groups.isPartial();
        this.exposure = new MergedFamilies(groups, ownFamilies, wanted, cache);
        this.format = exposure.needsText() ? wanted.asText() : wanted;
    }

    /** Returns the actual response format, which may be text even if OpenMetrics was requested. */
    public ExpositionFormat format() {
        return format;
    }

    /** Writes the response body. Does not close the stream. */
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

    /** Returns the number of families that the last {@link #write} omitted, completely or in part. */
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
            family.forEachPart(metrics); // cached lines have the unescaped name
        } else {
            family.own().ifPresent(metrics);
            family.forEachBlock(block -> output.sendBlock(block.cached(), () -> block.forEach(metrics)));
        }
        writer.endFamily();
    }

    /**
     * Writes a family with escaped label names. The output is not cached, because collisions between escaped series
     * depend on all groups. Few scrapers request escaping.
     */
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
