package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.OpenMetricsRules;
import dev.quorumgate.state.view.FamilyIndexEntry;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One family of an answer: one of the node, a pushed one, or both together. At least one of them is present.
 *
 * @param name the name for the scraper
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

    /** Returns the unit, unless scrapers would refuse the whole answer because of it. */
    Optional<String> unit() {
        Optional<String> unit = own.isPresent() ? own.get().metadata().unit() : pushed.flatMap(FamilyIndexEntry::unit);
        return unit.filter(text -> OpenMetricsRules.allowUnit(name, type(), text));
    }

    /** Returns whether the scraper gets another name than that in the store. */
    boolean isRenamed() {
        return pushed.isPresent() && !pushed.get().name().equals(name);
    }

    /** Returns whether its name, or that of one of its samples, belongs to one of the other families. */
    boolean sharesSampleName(OpenMetricsRules.Types others) {
        return isTaken(name, others)
                || (type().hasSumAndCount() && (isTaken(name + "_sum", others) || isTaken(name + "_count", others)))
                || (type().hasBuckets() && isTaken(name + "_bucket", others));
    }

    private static boolean isTaken(String sample, OpenMetricsRules.Types others) {
        return others.of(sample).isPresent() || OpenMetricsRules.isSumCountOrBucket(sample, others);
    }

    /** Returns whether a label of a pushed metric has a name that is not plain. */
    boolean hasForeignLabels() {
        return !allBlocksMatch(block -> !block.hasForeignLabels());
    }

    /** Returns whether OpenMetrics allows the values. */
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

    /** Returns the size of the unescaped metrics in protobuf. */
    long protobufLength() {
        long[] sum = {own.map(family -> family.byteCount()).orElse(0L)};
        forEachBlock(block -> sum[0] += block.protobufLength());
        return sum[0];
    }

    /** Visits the unescaped metrics of the node, and then those of each group. */
    void forEachPart(Consumer<MetricFamily> action) {
        own.ifPresent(action);
        forEachBlock(block -> block.forEach(action));
    }

    /** Visits the pushed metrics in the order of the scrape. */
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
