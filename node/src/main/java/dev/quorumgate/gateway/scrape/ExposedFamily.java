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
record ExposedFamily(
        String name, Optional<MetricFamily> nodeFamily, Optional<FamilyIndexEntry> pushedFamily, ScrapeBlocks blocks) {
    MetricType type() {
        return nodeFamily
                .map(MetricFamily::type)
                .or(() -> pushedFamily.map(FamilyIndexEntry::type))
                .orElseThrow();
    }

    Optional<String> help() {
        return nodeFamily.isPresent() ? nodeFamily.get().metadata().help() : pushedFamily.flatMap(blocks::findHelp);
    }

    /** Returns the family's unit, or empty if it has none or the unit would make scrapers reject the whole response. */
    Optional<String> unit() {
        Optional<String> unit = nodeFamily.isPresent()
                ? nodeFamily.get().metadata().unit()
                : pushedFamily.flatMap(FamilyIndexEntry::unit);
        return unit.filter(text -> OpenMetricsRules.isValidUnit(name, type(), text));
    }

    /** Returns whether escaping makes the exposed name differ from the stored name. */
    boolean isNameEscaped() {
        return pushedFamily.isPresent() && !pushedFamily.get().name().equals(name);
    }

    /** Returns whether the family's name, or one of its sample names, collides with another family. */
    boolean hasNameCollision(OpenMetricsRules.TypeLookup otherFamilies) {
        return isNameTaken(name, otherFamilies)
                || (type().hasSumAndCount()
                        && (isNameTaken(name + "_sum", otherFamilies) || isNameTaken(name + "_count", otherFamilies)))
                || (type().hasBuckets() && isNameTaken(name + "_bucket", otherFamilies));
    }

    private static boolean isNameTaken(String sampleName, OpenMetricsRules.TypeLookup otherFamilies) {
        return otherFamilies.of(sampleName).isPresent()
                || OpenMetricsRules.isSumCountOrBucket(sampleName, otherFamilies);
    }

    /** Returns whether any pushed label name is outside Prometheus's legacy character set, and so may need escaping. */
    boolean hasNonLegacyLabels() {
        return !allBlocksMatch(block -> !block.hasNonLegacyLabels());
    }

    /** Returns whether all of the family's values are valid in OpenMetrics. */
    boolean isAllowedInOpenMetrics() {
        return !OpenMetricsRules.restrictsValues(
                        pushedFamily.map(FamilyIndexEntry::name).orElse(name), type())
                || (nodeFamily
                                .map(family -> OpenMetricsRules.hasValidValues(family, type()))
                                .orElse(true)
                        && allBlocksMatch(ScrapeBlock::isAllowedInOpenMetrics));
    }

    /** Returns whether OpenMetrics would expose an exemplar. The node's own metrics have none. */
    boolean hasExemplars() {
        return OpenMetricsRules.supportsExemplars(name, type()) && !allBlocksMatch(block -> !block.hasExemplars());
    }

    /** Returns the protobuf size of the family's unescaped metrics. */
    ProtobufLength protobufLength() {
        ProtobufLength sum = new ProtobufLength();
        nodeFamily.ifPresent(sum::add);
        forEachBlock(block -> sum.add(block.protobufLength()));
        return sum;
    }

    /** Visits the family's unescaped metrics: first the node's own, then each group's. */
    void forEachSourceFamily(Consumer<MetricFamily> action) {
        nodeFamily.ifPresent(action);
        forEachBlock(block -> block.forEach(action));
    }

    /** Visits the blocks of pushed metrics in scrape order. */
    void forEachBlock(Consumer<ScrapeBlock> action) {
        allBlocksMatch(block -> {
            action.accept(block);
            return true;
        });
    }

    private boolean allBlocksMatch(Predicate<ScrapeBlock> predicate) {
        return pushedFamily.isEmpty() || blocks.allMatch(pushedFamily.get(), type(), predicate);
    }
}
