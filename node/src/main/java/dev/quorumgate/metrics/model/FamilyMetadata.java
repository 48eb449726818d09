package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.Utf16;
import java.util.Objects;
import java.util.Optional;

/**
 * The name, type, HELP text and unit of a metric family. Immutable. The families of many groups share instances,
 * because their metadata is usually equal.
 */
public final class FamilyMetadata {
    private final String name;
    private final MetricType type;
    private final Optional<String> help;
    private final Optional<String> unit;

    /** The cached hash, which every write needs for the state hash; 0 until computed. */
    private long hash64;

    /**
     * Creates the metadata of a family. All strings must be {@linkplain Utf16#isWellFormed well-formed}.
     *
     * @param name the metric name
     * @param help the HELP text; an empty string differs from an absent text
     * @param unit the unit, or empty if the push specifies none
     */
    public FamilyMetadata(String name, MetricType type, Optional<String> help, Optional<String> unit) {
        this.name = Utf16.requireWellFormed(name);
        this.type = Objects.requireNonNull(type);
        this.help = help;
        this.unit = unit;
        help.ifPresent(Utf16::requireWellFormed);
        unit.ifPresent(Utf16::requireWellFormed);
    }

    public static FamilyMetadata of(String name, MetricType type) {
        return new FamilyMetadata(name, type, Optional.empty(), Optional.empty());
    }

    public String name() {
        return name;
    }

    public MetricType type() {
        return type;
    }

    public Optional<String> help() {
        return help;
    }

    public Optional<String> unit() {
        return unit;
    }

    /** Returns the {@link Hash64} of the name, type, HELP text and unit. */
    public long hash64() {
        long hash = hash64;
        if (hash == 0) {
            hash = Hash64.mix(Hash64.of(name), type.number());
            hash = Hash64.mix(Hash64.mix(hash, help), unit);
            hash64 = hash; // benign race: all threads compute the same value
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof FamilyMetadata metadata
                        && name.equals(metadata.name)
                        && type == metadata.type
                        && help.equals(metadata.help)
                        && unit.equals(metadata.unit));
    }

    @Override
    public int hashCode() {
        return name.hashCode() * 31 + type.hashCode();
    }

    @Override
    public String toString() {
        return type.lowerCaseName() + " " + name + " help=" + help + " unit=" + unit;
    }
}
