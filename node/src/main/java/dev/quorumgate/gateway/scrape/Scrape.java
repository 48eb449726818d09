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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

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
    private final MergedFamilies families;
    private final ExpositionFormat format;
    private final ScrapeCache cache;
    private final boolean coversAllGroups;
    private int familiesWithDroppedSeries;

    /**
     * Prepares a scrape response for a state view.
     *
     * @param nodeFamilies the node's own metric families, with unique names
     * @param requestedFormat the format that the scraper requested
     */
    public Scrape(
            StateView view,
            Collection<MetricFamily> nodeFamilies,
            ExpositionFormat requestedFormat,
            ScrapeCache cache) {
        this.cache = cache;
        this.coversAllGroups = !view.isFiltered();
        this.families = new MergedFamilies(view, nodeFamilies, requestedFormat, cache);
        this.format = families.needsTextFallback() ? requestedFormat.asText() : requestedFormat;
    }

    /** Returns the actual response format, which may be text even if OpenMetrics was requested. */
    public ExpositionFormat format() {
        return format;
    }

    /** Writes the response body. Does not close the stream. */
    public void write(Compression compression, OutputStream out) throws IOException {
        familiesWithDroppedSeries = 0;
        ScrapeCache.Variant variant = new ScrapeCache.Variant(format.encoding(), compression);
        long scrapeNumber = cache.recordScrapeStart(variant);
        try (ResponseSink sink = compression.newSink(out)) {
            ScrapeOutput output = new ScrapeOutput(sink, variant);
            FamilyWriter writer = FamilyWriter.of(format.encoding(), output.buffer());
            families.forEach(family -> writeFamily(family, writer, output));
            writer.endResponse();
            output.buffer().drain();
            sink.finish();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        cache.evictUnused(scrapeNumber, coversAllGroups);
    }

    /** Returns the number of families that the last {@link #write} omitted, completely or in part. */
    public int hiddenFamilyCount() {
        return families.hiddenFamilyCount() + familiesWithDroppedSeries;
    }

    private void writeFamily(ExposedFamily family, FamilyWriter writer, ScrapeOutput output) {
        if (format.escaping() != Escaping.ALLOW_UTF8 && family.hasNonLegacyLabels()) {
            writeEscapedFamily(family, writer);
            return;
        }
        writeParts(family, writer, family::protobufLength, (part, metricWriter) -> {
            if (family.isNameEscaped()) {
                family.forEachSourceFamily(part.filter(metricWriter)); // cached lines have the unescaped name
            } else {
                family.nodeFamily().ifPresent(part.filter(metricWriter));
                family.forEachBlock(block -> writeBlock(block, part, metricWriter, output));
            }
        });
    }

    /** Writes a block's series that belong to the part. Only a block that is written whole uses the cache. */
    private static void writeBlock(
            ScrapeBlock block, FamilyPart part, Consumer<MetricFamily> metricWriter, ScrapeOutput output) {
        if (part == FamilyPart.WHOLE
                || block.protobufLength().of(part) == block.protobufLength().of(FamilyPart.WHOLE)) {
            output.sendBlock(block.cacheEntry(), () -> block.forEach(metricWriter));
        } else if (block.protobufLength().of(part) > 0) {
            block.forEach(part.filter(metricWriter));
        }
    }

    /**
     * Writes the header and the trailer of each part of a family, and calls {@code body} between them.
     *
     * @param measure computes the size of the family's metrics, which only delimited protobuf needs
     */
    private void writeParts(
            ExposedFamily family,
            FamilyWriter writer,
            Supplier<ProtobufLength> measure,
            BiConsumer<FamilyPart, Consumer<MetricFamily>> body) {
        ProtobufLength length =
                format.encoding() == ExpositionFormat.Encoding.PROTOBUF ? measure.get() : new ProtobufLength();
        for (FamilyPart part : length.parts()) {
            body.accept(part, writer.startFamily(family, length.of(part)));
            writer.endFamily();
        }
    }

    /**
     * Writes a family with escaped label names. The output is not cached, because collisions between escaped series
     * depend on all groups. Few scrapers request escaping.
     */
    private void writeEscapedFamily(ExposedFamily family, FamilyWriter writer) {
        FamilyEscaper escaper = new FamilyEscaper(family::forEachSourceFamily, format.escaping());
        familiesWithDroppedSeries += escaper.hasDroppedSeries() ? 1 : 0;
        if (escaper.hasSeries()) {
            Supplier<ProtobufLength> measure = () -> {
                ProtobufLength sum = new ProtobufLength();
                escaper.forEachEscaped(sum::add);
                return sum;
            };
            writeParts(
                    family, writer, measure, (part, metricWriter) -> escaper.forEachEscaped(part.filter(metricWriter)));
        }
    }
}
