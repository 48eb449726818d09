package dev.quorumgate.metrics.model;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What one export shows of its process. Apart from the host it has only hashes, because a resource can have secrets. See {@code docs/internals/otlp.md}.
 *
 * @param resource the hash of all attributes of the resource
 * @param attributes for each of them, 16 bits of the hash of its key and 16 of that of its value; sorted
 * @param name the hash of its instance id and its process id; 0 if it has neither
 * @param host the attribute {@code host.name}; it may be empty
 * @param parent the entry of {@code attributes} for the process id of its parent; 0 if it names none
 * @param content the hash of an export with deltas that another process may send too; otherwise 0
 * @param startNanos the earliest start of its cumulative points, or else of its deltas; otherwise {@code timeNanos}
 * @param timeNanos the latest time of its points
 */
public record ExportingProcess(
        Keys keys,
        long resource,
        List<Integer> attributes,
        long name,
        String host,
        int parent,
        long content,
        long startNanos,
        long timeNanos,
        Set<Trait> traits,
        List<Warning> warnings) {
    /**
     * The keys under which the cluster looks for the process. Each is 0 if the export gives none.
     *
     * @param byTime from the start of its cumulative points, or from the end of its deltas
     * @param previous the key {@code byTime} of the deltas before these
     * @param byName from its name, which other runs may have too
     */
    public record Keys(long byTime, long previous, long byName) {}

    /** The log has these names. */
    public enum Trait {
        /** See {@link StreamIds#of}. */
        NAMED,
        /** Its name belongs to one process. */
        UNIQUE,
        /** Its instance id and its keys prove who it is, even if another attribute has changed. */
        CERTAIN,
        /** Its request has another resource with the same name and times, so only all attributes identify it. */
        SIBLING,
        CUMULATIVE,
        /** Its clock is so fine that only forks and the resources of one collector share a start. */
        NANOSECONDS,
        /** A point whose start equals its time has an unknown start. From an SDK with a coarse clock, it may just be young. */
        MARKS_UNKNOWN_STARTS
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    public StreamIds streamOf(DataPointKey place) {
        return StreamIds.of(resource, has(Trait.NAMED), place);
    }

    public ExportingProcess asSibling() {
        Set<Trait> more = EnumSet.of(Trait.SIBLING);
        more.addAll(traits);
        return new ExportingProcess(
                keys, resource, attributes, name, host, parent, content, startNanos, timeNanos, more, warnings);
    }

    public ExportingProcess with(List<Warning> more) {
        return new ExportingProcess(
                keys,
                resource,
                attributes,
                name,
                host,
                parent,
                content,
                startNanos,
                timeNanos,
                traits,
                Warning.distinct(warnings, more));
    }
}
