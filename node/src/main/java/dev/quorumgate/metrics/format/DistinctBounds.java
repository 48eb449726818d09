package dev.quorumgate.metrics.format;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the bucket bounds or quantiles of one metric in input order, and detects duplicates. */
public final class DistinctBounds {
    private static final double[] NONE = {};

    private final ParserMemory memory;
    private double[] bounds = NONE;
    private int size;

    /** The bounds as a set, or null as long as they arrive in the expected ascending order. */
    private @Nullable Set<Double> seen;

    public DistinctBounds(ParserMemory memory) {
        this.memory = memory;
    }

    /** Adds a bound, or returns false if it is a duplicate. */
    public boolean add(double bound) {
        // Negative zero is formatted as zero, so it is the same bound.
        double canonical = bound + 0.0;
        if (seen == null && size > 0 && !(canonical > bounds[size - 1])) {
            seen = new HashSet<>();
            for (int i = 0; i < size; i++) {
                addToSet(seen, bounds[i]);
            }
        }
        if (seen != null && !addToSet(seen, canonical)) {
            return false;
        }
        if (size == bounds.length) {
            bounds = Arrays.copyOf(bounds, Math.max(4, 2 * size));
        }
        bounds[size++] = canonical;
        return true;
    }

    private boolean addToSet(Set<Double> set, double bound) {
        memory.chargeElement();
        return set.add(bound);
    }

    public int size() {
        return size;
    }

    public double get(int index) {
        return bounds[index];
    }
}
