package dev.quorumgate.scrape;

import dev.quorumgate.exposition.write.Escaping;
import dev.quorumgate.exposition.write.OpenMetricsRules;
import dev.quorumgate.groups.SharedFamily;
import dev.quorumgate.model.MetricFamily;
import dev.quorumgate.model.MetricType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One family of an answer: one of the node, a pushed one, or both together. At least one of them is present.
 *
 * @param name the name for the scraper
 * @param leaves the pushed metrics, in the order of the scrape
 */
record ExposedFamily(
        String name, Optional<MetricFamily> own, Optional<SharedFamily> pushed, List<RenderedLeaf> leaves) {
    ExposedFamily named(String newName) {
        return new ExposedFamily(newName, own, pushed, leaves);
    }

    MetricType type() {
        return own.map(MetricFamily::type)
                .or(() -> pushed.map(SharedFamily::type))
                .orElseThrow();
    }

    Optional<String> help() {
        return own.isPresent() ? own.get().metadata().help() : pushed.flatMap(SharedFamily::help);
    }

    /** Returns the unit, unless scrapers would refuse the whole answer because of it. */
    Optional<String> unit() {
        Optional<String> unit = own.isPresent() ? own.get().metadata().unit() : pushed.flatMap(SharedFamily::unit);
        return unit.filter(text -> OpenMetricsRules.allowUnit(name, type(), text));
    }

    /** Returns the names of all its samples, and its own name. */
    List<String> sampleNames() {
        List<String> names = new ArrayList<>(List.of(name));
        if (type().hasSumAndCount()) {
            names.add(name + "_sum");
            names.add(name + "_count");
        }
        if (type().hasBuckets()) {
            names.add(name + "_bucket");
        }
        return names;
    }

    /** Returns whether this escaping gives the scraper other names than those in the store. */
    boolean isChangedBy(Escaping escaping) {
        if (escaping == Escaping.ALLOW_UTF8) {
            return false;
        }
        if (pushed.isPresent() && !pushed.get().name().equals(name)) {
            return true;
        }
        for (RenderedLeaf leaf : leaves) {
            if (leaf.hasForeignLabels()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether OpenMetrics allows the values. */
    boolean isAllowedInOpenMetrics() {
        if (own.isPresent() && !OpenMetricsRules.allowValues(own.get())) {
            return false;
        }
        for (RenderedLeaf leaf : leaves) {
            if (!leaf.isAllowedInOpenMetrics(type())) {
                return false;
            }
        }
        return true;
    }
}
