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
final class ProcessReader {
    static final long SECOND = 1_000_000_000;

    private static final long MILLISECOND = 1_000_000;
    private static final long MICROSECOND = 1000;

    /** The Windows clock unit, in nanoseconds. That clock can return the same value for up to 16 ms. */
    private static final long TICK = 100;

    private static final int ATTRIBUTES_MAX = 64;
    private static final int HOST_LENGTH_MAX = 100;
    private static final String PID = "process.pid";
    private static final List<String> HOSTS = List.of("host.name", "host.id", "container.id", "k8s.pod.uid");

    /** Matches a random instance ID: a UUID that is not name-based, or a long hexadecimal number. */
    private static final Pattern RANDOM =
            Pattern.compile("\\p{XDigit}{8}-\\p{XDigit}{4}-[1467]\\p{XDigit}{3}-|\\p{XDigit}{24}");

    private final List<KeyValue> attributes;
    private final long resource;
    private final String id;
    private final String pid;
    private final boolean isRandom;
    private final boolean isUnique;
    private final boolean isScraped;

    private long cumulativeStart = Long.MAX_VALUE;
    private long deltaStart = Long.MAX_VALUE;
    private long deltaEnd = Long.MAX_VALUE;
    private long time;
    private boolean hasCumulativeSums;
    private boolean lacksStart;

    /** The inferred clock resolution: the largest of 1 s, 1 ms, 100 ns and 1 ns that divides all timestamps so far. */
    private long unit = SECOND;

    private boolean hasRoundedDeltas = true;

    ProcessReader(List<KeyValue> attributes) {
        this.attributes = attributes;
        this.resource = Attributes.hash(attributes);
        this.id = value(OtlpNames.INSTANCE_ID) + value("faas.instance");
        this.pid = value(PID);
        this.isRandom = RANDOM.matcher(id).find();
        this.isUnique = isRandom
                || (!pid.isEmpty() && HOSTS.stream().anyMatch(key -> !value(key).isEmpty()));
        // A scraping collector copies its target's attributes, and adds the target's URL scheme.
        this.isScraped = !(value("url.scheme") + value("http.scheme")).isEmpty();
    }

    /** Returns the value of a resource attribute, or an empty string if the attribute is absent. */
    String value(String key) {
        for (KeyValue attribute : attributes) {
            String value = attribute.getKey().equals(key) ? Attributes.text(attribute.getValue()) : "";
            if (!value.isEmpty()) {
                return value;
            }
        }
        return "";
    }

    long resource() {
        return resource;
    }

    /**
     * Records the timestamps of a data point.
     *
     * @param isSinceStart true if a non-delta value has accumulated since the start time, which includes up-down
     *     counters
     */
    void add(DataPointKey place, Temporality temporality, boolean isSinceStart) {
        long start = place.startNanos();
        time = Math.max(time, place.timeNanos());
        hasCumulativeSums |= temporality == Temporality.CUMULATIVE;
        lacksStart |= temporality == Temporality.CUMULATIVE && start == 0;
        while (start % unit != 0 || place.timeNanos() % unit != 0) {
            unit = unit == SECOND ? MILLISECOND : unit == MILLISECOND ? TICK : 1;
        }
        if (temporality == Temporality.DELTA) {
            deltaStart = Math.min(deltaStart, start == 0 ? place.timeNanos() : start);
            deltaEnd = Math.min(deltaEnd, place.timeNanos());
            hasRoundedDeltas &= start % SECOND == 0 && place.timeNanos() % SECOND == 0;
        } else if (isSinceStart && start != 0) {
            cumulativeStart = Math.min(cumulativeStart, start);
        }
    }

    /**
     * Returns whether no other process can have sent an identical export. Runs that share an instance ID can, if their
     * timestamps are rounded to seconds.
     */
    boolean isDistinct() {
        return isUnique || unit < MILLISECOND || (!id.isEmpty() && (unit < SECOND || deltaEnd == Long.MAX_VALUE));
    }

    /**
     * Builds the process identity after all data points have been recorded.
     *
     * @param fingerprint the export's content hash, see {@link ExportedResource#fingerprint}
     */
    ExportingProcess finish(String job, long fingerprint, List<Warning> warnings) {
        boolean isCumulative = cumulativeStart != Long.MAX_VALUE;
        long name = id.isEmpty() && pid.isEmpty() ? 0 : Hash64.of(id + "\n" + pid);
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        for (Trait trait : Trait.values()) {
            if (has(trait)) {
                traits.add(trait);
            }
        }
        // Cron starts many processes in the same second. With a finer clock, the state machine warns only on an actual
        // collision.
        boolean isAmbiguous = (hasCumulativeSums && unit == SECOND && !isDistinct()) || (lacksStart && !isUnique);
        return new ExportingProcess(
                keys(Hash64.of(job), name),
                resource,
                attributes.stream()
                        .map(Attributes::shortHash)
                        .sorted()
                        .limit(ATTRIBUTES_MAX)
                        .toList(),
                name,
                Utf16.cut(ControlCharacters.escape(value("host.name")), HOST_LENGTH_MAX),
                parent(),
                deltaEnd == Long.MAX_VALUE || isDistinct() ? 0 : fingerprint,
                isCumulative ? cumulativeStart : Math.min(deltaStart, time),
                time,
                traits,
                Warning.distinct(warnings, isAmbiguous ? List.of(new Warning(Warning.Kind.AMBIGUOUS, "")) : List.of()));
    }

    private int parent() {
        String parentPid = value("process.parent_pid");
        return parentPid.isEmpty() ? 0 : Attributes.shortHash(PID, parentPid);
    }

    private boolean has(Trait trait) {
        return switch (trait) {
            case NAMED -> isUnique || !id.isEmpty();
            case UNIQUE -> isUnique;
            case CERTAIN -> isRandom || (!id.isEmpty() && unit < MILLISECOND && has(Trait.CUMULATIVE));
            case CUMULATIVE -> cumulativeStart != Long.MAX_VALUE;
            case SIBLING -> false;
            case NANOSECONDS -> unit == 1 && cumulativeStart % MICROSECOND != 0;
            case MARKS_UNKNOWN_STARTS -> unit == 1 || isScraped;
        };
    }

    private ExportingProcess.Keys keys(long job, long name) {
        long byName = Hash64.mix(job, name);
        long ifNamed = name == 0 ? 0 : byName;
        if (has(Trait.CUMULATIVE)) {
            return new ExportingProcess.Keys(
                    Hash64.mix(has(Trait.NANOSECONDS) ? job : byName, cumulativeStart), 0, ifNamed);
        }
        // With rounded timestamps, the deltas of two consecutive runs would appear to come from one process.
        return isUnique || hasRoundedDeltas
                ? new ExportingProcess.Keys(0, 0, byName)
                : new ExportingProcess.Keys(Hash64.mix(byName, ~deltaEnd), Hash64.mix(byName, ~deltaStart), 0);
    }
}
