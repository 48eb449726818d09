package dev.quorumgate.metrics.parse.text;

import com.google.protobuf.Timestamp;
import dev.quorumgate.metrics.format.DistinctBounds;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.proto.client.Exemplar;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Accumulates one summary or histogram during parsing. If the sum or count is repeated, the last value wins. */
final class DistributionBuilder {
    private static final double[] EMPTY = {};

    private final List<Label> labels;
    private final DistinctBounds bounds = new DistinctBounds(ParserMemory.UNCOUNTED); // each bound has a line
    private double[] values = EMPTY;
    private double sum;
    private double count;
    private boolean hasSum;
    private boolean hasCount;
    private Optional<String> timestamp = Optional.empty();
    private @Nullable Timestamp createdTimestamp;

    /** The exemplars by bucket index, or null until the first is attached. */
    private @Nullable Map<Integer, Exemplar> exemplars;

    DistributionBuilder(List<Label> labels) {
        this.labels = labels;
    }

    List<Label> labels() {
        return labels;
    }

    /** Adds a bucket or quantile, or returns false if its bound is a duplicate. */
    boolean addValue(double bound, double value) {
        if (!bounds.add(bound)) {
            return false;
        }
        int index = bounds.size() - 1;
        if (index == values.length) {
            values = Arrays.copyOf(values, Math.max(4, 2 * index));
        }
        values[index] = value;
        return true;
    }

    /** Returns the number of buckets or quantiles. */
    int size() {
        return bounds.size();
    }

    double bound(int index) {
        return bounds.get(index);
    }

    double value(int index) {
        return values[index];
    }

    void setSum(double value) {
        sum = value;
        hasSum = true;
    }

    boolean hasSum() {
        return hasSum;
    }

    double sum() {
        return sum;
    }

    void setCount(double value) {
        count = value;
        hasCount = true;
    }

    boolean hasCount() {
        return hasCount;
    }

    double count() {
        return count;
    }

    void setCreatedTimestamp(double seconds) {
        createdTimestamp = UnixSeconds.toTimestamp(seconds);
    }

    @Nullable
    Timestamp createdTimestamp() {
        return createdTimestamp;
    }

    /** Attaches an exemplar to the most recently added bucket. */
    void attachExemplar(Exemplar exemplar) {
        if (exemplars == null) {
            exemplars = new HashMap<>();
        }
        exemplars.put(size() - 1, exemplar);
    }

    /** Returns a bucket's exemplar, or null if the bucket has none. */
    @Nullable
    Exemplar exemplar(int index) {
        return exemplars == null ? null : exemplars.get(index);
    }

    void setTimestamp(String text) {
        timestamp = Optional.of(text);
    }

    Optional<String> timestamp() {
        return timestamp;
    }
}
