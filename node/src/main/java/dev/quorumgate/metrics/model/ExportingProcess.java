package dev.quorumgate.metrics.model;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The identifying data that one OTLP export provides about the process that sent it. All attributes except the host
 * name are hashed, because resource attributes can contain secrets. See {@code docs/internals/otlp.md}.
 *
 * @param resourceHash the hash of all resource attributes
 * @param attributeHashes one sorted entry per resource attribute, with 16 bits of the key's hash and 16 bits of the
 *     value's hash
 * @param nameHash the hash of the instance ID and process ID, or 0 if both are absent
 * @param stableId the hash of an instance ID that is not random, and so may outlast a restart, or else 0
 * @param host the {@code host.name} attribute, which may be empty
 * @param parentPidHash the attribute entry that the parent process has for its process ID, or 0 if the export names no
 *     parent
 * @param contentHash the content hash of a delta export that another process could also send, otherwise 0
 * @param startNanos the earliest start time of the cumulative points, or else of the delta points, or else
 *     {@code timeNanos}
 * @param timeNanos the latest timestamp of the data points
 */
public record ExportingProcess(
        LookupKeys keys,
        long resourceHash,
        List<Integer> attributeHashes,
        long nameHash,
        long stableId,
        String host,
        int parentPidHash,
        long contentHash,
        long startNanos,
        long timeNanos,
        Set<Trait> traits,
        List<Warning> warnings) {
    /**
     * The keys for looking up an exporting process among the known processes. A key is 0 if the export does not provide
     * it.
     *
     * @param byTime the key derived from the start time of the cumulative points, or from the end time of the delta
     *     points
     * @param previous the {@code byTime} key of the preceding delta export
     * @param byName the key derived from the instance ID and process ID, which other runs may share
     */
    public record LookupKeys(long byTime, long previous, long byName) {}

    /**
     * A property of an export that affects how its process is identified. The constant names are stored in the Raft
     * log.
     */
    public enum Trait {
        /**
         * The process has an instance ID or is otherwise uniquely identified, so {@link StreamIds#of} groups its
         * streams by approximate start time.
         */
        NAMED,
        /** The instance ID and process ID identify a single process. */
        UNIQUE,
        /** The instance ID and the lookup keys identify the process even if another attribute has changed. */
        CERTAIN,
        /**
         * The request contains another resource with the same IDs and timestamps, so only the full attribute set
         * identifies the process.
         */
        SIBLING,
        CUMULATIVE,
        /**
         * The clock resolution is so high that only forked processes and the resources of one collector share a start
         * time.
         */
        NANOSECONDS,
        /**
         * The sender marks an unknown start time by setting it to the point's timestamp. For SDKs with a coarse clock,
         * equal times may just mean that the series is new.
         */
        MARKS_UNKNOWN_STARTS
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns whether the instance ID is random, so that no other process has it. */
    public boolean hasRandomId() {
        return has(Trait.CERTAIN) && has(Trait.UNIQUE) && stableId == 0;
    }

    public StreamIds streamIdsOf(DataPointKey pointKey) {
        return StreamIds.of(resourceHash, has(Trait.NAMED), pointKey);
    }

    public ExportingProcess withSiblingTrait() {
        Set<Trait> newTraits = EnumSet.of(Trait.SIBLING);
        newTraits.addAll(traits);
        return with(newTraits, warnings);
    }

    public ExportingProcess withWarnings(List<Warning> addedWarnings) {
        return with(traits, Warning.mergeByKind(warnings, addedWarnings));
    }

    private ExportingProcess with(Set<Trait> newTraits, List<Warning> newWarnings) {
        return new ExportingProcess(
                keys,
                resourceHash,
                attributeHashes,
                nameHash,
                stableId,
                host,
                parentPidHash,
                contentHash,
                startNanos,
                timeNanos,
                newTraits,
                newWarnings);
    }
}
