package dev.quorumgate.state.command;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.ReasonParts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds families whose sample names would collide in a scrape. A summary or histogram {@code x} also exposes
 * {@code x_sum}, {@code x_count} and, for a histogram, {@code x_bucket}.
 *
 * <p>Source: the suffix check in the Pushgateway's registry. That check ignores gauge histograms, but this class treats
 * them as histograms, because they are exposed in the same way.
 */
public final class NameClashes {
    private static final String COUNT = "_count";
    private static final String SUM = "_sum";
    private static final String BUCKET = "_bucket";
    private static final List<String> SUFFIXES = List.of(COUNT, SUM, BUCKET);

    private NameClashes() {}

    /** A family whose sample names collide with the checked family's. */
    public record CollidingFamily(String name, MetricType type) {}

    /**
     * Returns the families that collide with a family of the given name and type, sorted by name.
     *
     * @param types looks up a family's type by name, and returns null for an unknown name
     */
    public static List<CollidingFamily> find(
            String name, MetricType type, Function<String, @Nullable MetricType> types) {
        if (!type.hasSumAndCount() && !hasDistributionSuffix(name)) {
            return List.of();
        }
        List<CollidingFamily> colliding = new ArrayList<>();
        for (CollisionCandidate other : collisionCandidates(name, type)) {
            MetricType otherType = types.apply(other.name);
            if (otherType != null && other.collidesWith(otherType)) {
                colliding.add(new CollidingFamily(other.name, otherType));
            }
        }
        colliding.sort(Comparator.comparing(CollidingFamily::name, CodePointOrder.INSTANCE));
        return colliding;
    }

    /** Returns the Pushgateway's error message for a name collision between two families. */
    public static Reason formatCollision(String name, MetricType type, String other, MetricType otherType) {
        if (name.startsWith(other)) {
            return Reason.of(
                    "collected metric named \"%s\" collides with previously collected %s named \"%s\"",
                    ReasonParts.metric(name), ReasonParts.type(otherType), ReasonParts.metric(other));
        }
        String kind = other.endsWith(BUCKET) ? "histogram" : "histogram or summary";
        return Reason.of(
                "collected %s named \"%s\" collides with previously collected metric named \"%s\"",
                Reason.ofPublic(kind), ReasonParts.metric(name), ReasonParts.metric(other));
    }

    /**
     * Returns the names that could collide with a family: its name without a sum, count or bucket suffix, and its name
     * with each suffix that it exposes.
     */
    private static List<CollisionCandidate> collisionCandidates(String name, MetricType type) {
        List<CollisionCandidate> candidates = new ArrayList<>();
        for (String suffix : SUFFIXES) {
            if (name.endsWith(suffix) && name.length() > suffix.length()) {
                candidates.add(
                        new CollisionCandidate(name.substring(0, name.length() - suffix.length()), suffix, true));
            }
            if (exposesSuffix(type, suffix)) {
                candidates.add(new CollisionCandidate(name + suffix, suffix, false));
            }
        }
        return candidates;
    }

    private static boolean hasDistributionSuffix(String name) {
        return name.endsWith(COUNT) || name.endsWith(SUM) || name.endsWith(BUCKET);
    }

    private static boolean exposesSuffix(MetricType type, String suffix) {
        return suffix.equals(BUCKET) ? type.hasBuckets() : type.hasSumAndCount();
    }

    private record CollisionCandidate(String name, String suffix, boolean mustExposeSuffix) {
        boolean collidesWith(MetricType type) {
            return !mustExposeSuffix || exposesSuffix(type, suffix);
        }
    }
}
