package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.OpenMetricsRules;
import dev.quorumgate.state.view.FamilyIndexEntry;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A metric family in a scrape response, made up of the node's own metrics, pushed metrics, or both. At least one of the
 * two is present.
 *
 * @param name the family name as the scraper sees it, after escaping
 */
record ExposedFamily(String name, Optional<MetricFamily> own, Optional<FamilyIndexEntry> pushed, ScrapeBlocks blocks) {
    MetricType type() {
        return own.map(MetricFamily::type)
                .or(() -> pushed.map(FamilyIndexEntry::type))
                .orElseThrow();
    }

    Optional<String> help() {
        return own.isPresent() ? own.get().metadata().help() : pushed.flatMap(FamilyIndexEntry::help);
    }

    /** Returns the family's unit, or empty if it has none or the unit would make scrapers reject the whole response. */
    Optional<String> unit() {
        Optional<String> unit = own.isPresent() ? own.get().metadata().unit() : pushed.flatMap(FamilyIndexEntry::unit);
        return unit.filter(text -> OpenMetricsRules.allowUnit(name, type(), text));
    }

    /** Returns whether escaping makes the exposed name differ from the stored name. */
    boolean isRenamed() {
        return pushed.isPresent() && !pushed.get().name().equals(name);
    }

    /** Returns whether the family's name, or one of its sample names, collides with another family. */
    boolean sharesSampleName(OpenMetricsRules.Types others) {
        return isTaken(name, others)
                || (type().hasSumAndCount() && (isTaken(name + "_sum", others) || isTaken(name + "_count", others)))
                || (type().hasBuckets() && isTaken(name + "_bucket", others));
    }

    private static boolean isTaken(String sample, OpenMetricsRules.Types others) {
        return others.of(sample).isPresent() || OpenMetricsRules.isSumCountOrBucket(sample, others);
    }

    /** Returns whether any pushed label name is outside Prometheus's legacy character set, and so may need escaping. */
    boolean hasForeignLabels() {
        return !allBlocksMatch(block -> !block.hasForeignLabels());
    }

    /** Returns whether all of the family's values are valid in OpenMetrics. */
    boolean isAllowedInOpenMetrics() {
        return !OpenMetricsRules.restrictValues(
                        pushed.map(FamilyIndexEntry::name).orElse(name), type())
                || (own.map(family -> OpenMetricsRules.allowValues(family, type()))
                                .orElse(true)
                        && allBlocksMatch(ScrapeBlock::isAllowedInOpenMetrics));
    }

    /** Returns whether OpenMetrics would expose an exemplar. The node's own metrics have none. */
    boolean hasExemplars() {
        return OpenMetricsRules.allowExemplars(name, type()) && !allBlocksMatch(block -> !block.hasExemplars());
    }

    /** Returns the protobuf size of the family's unescaped metrics, in bytes. */
    long protobufLength() {
        long[] sum = {own.map(family -> family.byteCount()).orElse(0L)};
        forEachBlock(block -> sum[0] += block.protobufLength());
        return sum[0];
    }

    /** Visits the family's unescaped metrics: first the node's own, then each group's. */
    void forEachPart(Consumer<MetricFamily> action) {
        own.ifPresent(action);
        forEachBlock(block -> block.forEach(action));
    }

    /** Visits the blocks of pushed metrics in scrape order. */
    void forEachBlock(Consumer<ScrapeBlock> action) {
        allBlocksMatch(block -> {
            action.accept(block);
            return true;
        });
    }

    private boolean allBlocksMatch(Predicate<ScrapeBlock> test) {
        return pushed.isEmpty() || blocks.allMatch(pushed.get(), type(), test);
    }
}
