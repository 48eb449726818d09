package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily.Temporality;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Warning;
import io.opentelemetry.proto.common.v1.KeyValue;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Derives the identity of the process that sent an OTLP export from the resource attributes and data point timestamps.
 * Single-use.
 */
final class ExportingProcessBuilder {
    static final long SECOND = 1_000_000_000;

    private static final long MILLISECOND = 1_000_000;
    private static final long MICROSECOND = 1000;

    /** The Windows clock unit, in nanoseconds. That clock can return the same value for up to 16 ms. */
    private static final long WINDOWS_TICK = 100;

    private static final int ATTRIBUTES_MAX = 64;
    private static final int HOST_LENGTH_MAX = 100;
    private static final String PID = "process.pid";
    private static final List<String> HOST_ATTRIBUTES = List.of("host.name", "host.id", "container.id", "k8s.pod.uid");

    /** Matches a random instance ID: a UUID that is not name-based, or a long hexadecimal number. */
    private static final Pattern RANDOM_ID =
            Pattern.compile("\\p{XDigit}{8}-\\p{XDigit}{4}-[1467]\\p{XDigit}{3}-|\\p{XDigit}{24}");

    private final List<KeyValue> attributes;
    private final long resourceHash;
    private final String instanceId;
    private final String pid;
    private final boolean hasRandomId;
    private final boolean hasUniqueName;
    private final boolean isScraped;

    private long cumulativeStart = Long.MAX_VALUE;
    private long deltaStart = Long.MAX_VALUE;
    private long deltaEnd = Long.MAX_VALUE;
    private long latestTime;
    private boolean hasCumulativeSums;
    private boolean lacksStart;

    /** The inferred clock resolution: the largest of 1 s, 1 ms, 100 ns and 1 ns that divides all timestamps so far. */
    private long resolutionNanos = SECOND;

    private boolean hasRoundedDeltas = true;

    ExportingProcessBuilder(List<KeyValue> attributes) {
        this.attributes = attributes;
        this.resourceHash = OtlpAttributes.hash(attributes);
        this.instanceId = attributeValue(OtlpNames.INSTANCE_ID) + attributeValue("faas.instance");
        this.pid = attributeValue(PID);
        this.hasRandomId = RANDOM_ID.matcher(instanceId).find();
        this.hasUniqueName = hasRandomId
                || (!pid.isEmpty()
                        && HOST_ATTRIBUTES.stream()
                                .anyMatch(key -> !attributeValue(key).isEmpty()));
        // A scraping collector copies its target's attributes, and adds the target's URL scheme.
        this.isScraped = !(attributeValue("url.scheme") + attributeValue("http.scheme")).isEmpty();
    }

    /** Returns the value of a resource attribute, or an empty string if the attribute is absent. */
    String attributeValue(String key) {
        for (KeyValue attribute : attributes) {
            String value = attribute.getKey().equals(key) ? OtlpAttributes.formatValue(attribute.getValue()) : "";
            if (!value.isEmpty()) {
                return value;
            }
        }
        return "";
    }

    long resourceHash() {
        return resourceHash;
    }

    /**
     * Records the timestamps of a data point.
     *
     * @param isSinceStart true if a non-delta value has accumulated since the start time, which includes up-down
     *     counters
     */
    void recordPoint(DataPointKey pointKey, Temporality temporality, boolean isSinceStart) {
        long start = pointKey.startNanos();
        latestTime = Math.max(latestTime, pointKey.timeNanos());
        hasCumulativeSums |= temporality == Temporality.CUMULATIVE;
        lacksStart |= temporality == Temporality.CUMULATIVE && start == 0;
        while (start % resolutionNanos != 0 || pointKey.timeNanos() % resolutionNanos != 0) {
            resolutionNanos =
                    resolutionNanos == SECOND ? MILLISECOND : resolutionNanos == MILLISECOND ? WINDOWS_TICK : 1;
        }
        if (temporality == Temporality.DELTA) {
            deltaStart = Math.min(deltaStart, start == 0 ? pointKey.timeNanos() : start);
            deltaEnd = Math.min(deltaEnd, pointKey.timeNanos());
            hasRoundedDeltas &= start % SECOND == 0 && pointKey.timeNanos() % SECOND == 0;
        } else if (isSinceStart && start != 0) {
            cumulativeStart = Math.min(cumulativeStart, start);
        }
    }

    /**
     * Returns whether no other process can have sent an identical export. Runs that share an instance ID can, if their
     * timestamps are rounded to seconds.
     */
    boolean hasUniqueContent() {
        return hasUniqueName
                || resolutionNanos < MILLISECOND
                || (!instanceId.isEmpty() && (resolutionNanos < SECOND || deltaEnd == Long.MAX_VALUE));
    }

    /**
     * Builds the process identity after all data points have been recorded.
     *
     * @param fingerprint the export's content hash, see {@link ExportedResource#fingerprint}
     */
    ExportingProcess build(String job, long fingerprint, List<Warning> warnings) {
        boolean isCumulative = cumulativeStart != Long.MAX_VALUE;
        long nameHash = instanceId.isEmpty() && pid.isEmpty() ? 0 : Hash64.of(instanceId + "\n" + pid);
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        for (Trait trait : Trait.values()) {
            if (hasTrait(trait)) {
                traits.add(trait);
            }
        }
        // Cron starts many processes in the same second. With a finer clock, the state machine warns only on an actual
        // collision.
        boolean isAmbiguous = (hasCumulativeSums && resolutionNanos == SECOND && !hasUniqueContent())
                || (lacksStart && !hasUniqueName);
        return new ExportingProcess(
                buildLookupKeys(Hash64.of(job), nameHash),
                resourceHash,
                attributes.stream()
                        .map(OtlpAttributes::shortHash)
                        .sorted()
                        .limit(ATTRIBUTES_MAX)
                        .toList(),
                nameHash,
                instanceId.isEmpty() || hasRandomId ? 0 : Hash64.of(instanceId),
                Utf16.truncate(ControlCharacters.escape(attributeValue("host.name")), HOST_LENGTH_MAX),
                hashParentPid(),
                deltaEnd == Long.MAX_VALUE || hasUniqueContent() ? 0 : fingerprint,
                isCumulative ? cumulativeStart : Math.min(deltaStart, latestTime),
                latestTime,
                traits,
                Warning.mergeByKind(
                        warnings, isAmbiguous ? List.of(new Warning(Warning.Kind.AMBIGUOUS, "")) : List.of()));
    }

    private int hashParentPid() {
        String parentPid = attributeValue("process.parent_pid");
        return parentPid.isEmpty() ? 0 : OtlpAttributes.shortHash(PID, parentPid);
    }

    private boolean hasTrait(Trait trait) {
        return switch (trait) {
            case NAMED -> hasUniqueName || !instanceId.isEmpty();
            case UNIQUE -> hasUniqueName;
            case CERTAIN ->
                hasRandomId || (!instanceId.isEmpty() && resolutionNanos < MILLISECOND && hasTrait(Trait.CUMULATIVE));
            case CUMULATIVE -> cumulativeStart != Long.MAX_VALUE;
            case SIBLING -> false;
            case NANOSECONDS -> resolutionNanos == 1 && cumulativeStart % MICROSECOND != 0;
            case MARKS_UNKNOWN_STARTS -> resolutionNanos == 1 || isScraped;
        };
    }

    private ExportingProcess.LookupKeys buildLookupKeys(long jobHash, long nameHash) {
        long nameKey = Hash64.mix(jobHash, nameHash);
        long nameKeyOrZero = nameHash == 0 ? 0 : nameKey;
        if (hasTrait(Trait.CUMULATIVE)) {
            return new ExportingProcess.LookupKeys(
                    Hash64.mix(hasTrait(Trait.NANOSECONDS) ? jobHash : nameKey, cumulativeStart), 0, nameKeyOrZero);
        }
        // With rounded timestamps, the deltas of two consecutive runs would appear to come from one process.
        return hasUniqueName || hasRoundedDeltas
                ? new ExportingProcess.LookupKeys(0, 0, nameKey)
                : new ExportingProcess.LookupKeys(Hash64.mix(nameKey, ~deltaEnd), Hash64.mix(nameKey, ~deltaStart), 0);
    }
}
