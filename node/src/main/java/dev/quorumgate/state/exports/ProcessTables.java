package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.senders.KnownProcess;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the state that the cluster tracks for OTLP processes. Each logical table is one row of
 * {@link Senders}, so a single size limit bounds them all. This class derives the row IDs, which are part of the log
 * format. The next {@link SendersDelta#endAttempt} commits or discards each change.
 */
final class ProcessTables {
    /** The key in a row that has a single value. */
    static final long VALUE = 0;

    /** The hash salt that distinguishes a process's last-value rows from its other rows. */
    private static final long LEVELS = 1;

    private static final long GAUGES = 2;
    private static final long STARTS = 3;
    private static final long GAUGE_RUN = 4;
    private static final long OWNERS = 5;

    /**
     * The number of hash buckets shared by all resources that send a series, so that a busy job does not need a row per
     * process.
     */
    private static final int START_PLACES = 256;

    private final SendersDelta senders;

    /** A typed map backed by one row of the sender table. */
    record Table<K, V>(
            SendersDelta.Open row, ToLongFunction<K> idOf, Function<byte[], V> decode, Function<V, byte[]> encode) {
        Optional<V> get(K key) {
            return Optional.ofNullable(row.get(idOf.applyAsLong(key))).map(decode);
        }

        void put(K key, V value) {
            row.put(idOf.applyAsLong(key), encode.apply(value));
        }
    }

    ProcessTables(SendersDelta senders) {
        this.senders = senders;
    }

    /** Returns the process stored under a key before this export, or null if there was none. */
    @Nullable
    KnownProcess process(long key) {
        byte[] encoded = senders.peek(key, VALUE);
        return encoded == null ? null : KnownProcess.decode(encoded);
    }

    /** Returns the fallback key for a process whose key is taken by a process with a different name. */
    static long keyWithName(long key, ExportingProcess sent) {
        return Hash64.mix(key, sent.name());
    }

    /** Returns the fallback key for a process whose key is taken by a process with the same name. */
    static long keyWithResource(long key, ExportingProcess sent) {
        return Hash64.mix(key, sent.resource());
    }

    /** Stores a process under a key. See {@link Sender#startNanos} for the start time. */
    void putProcess(long key, long startNanos, KnownProcess process) {
        senders.notes(key, startNanos).put(VALUE, process.encode());
    }

    void removeProcess(long key) {
        senders.remove(key);
    }

    /** Returns the last export time of an evicted process, or 0 if no process with this key was evicted. */
    long forgottenNanos(long key) {
        return senders.markOf(key);
    }

    /** Returns a stream's value from before this export, without updating its sender's last-seen time. */
    Optional<Metric> valueOf(StreamIds stream) {
        return Optional.ofNullable(senders.peek(stream.sender(), stream.id())).map(CumulativeToDelta::decode);
    }

    boolean hasValue(StreamIds stream) {
        return senders.peek(stream.sender(), stream.id()) != null;
    }

    Table<DataPointKey, LastGaugePoint> lastLevels(KnownProcess process) {
        return new Table<>(
                senders.notes(Hash64.mix(process.id(), LEVELS), 0),
                DataPointKey::series,
                LastGaugePoint::decode,
                LastGaugePoint::encode);
    }

    /** Opens the table of deltas that a process's current run has accumulated for its last-value metrics. */
    Table<DataPointKey, Metric> summedDeltas(KnownProcess process) {
        return new Table<>(
                senders.notes(Hash64.mix(Hash64.mix(process.id(), LEVELS), process.run()), 0),
                DataPointKey::series,
                CumulativeToDelta::decode,
                Metric::toByteArray);
    }

    /**
     * Opens the table of a series' latest stream starts, keyed by resource hash. Resources share buckets, so a value
     * may belong to another resource.
     */
    Table<Long, LastStreamStart> lastStarts(String job, DataPointKey place) {
        return new Table<>(
                senders.notes(Hash64.mix(Hash64.mix(Hash64.of(job), STARTS), place.series()), 0),
                resource -> Math.floorMod(resource, START_PLACES),
                LastStreamStart::decode,
                LastStreamStart::encode);
    }

    /** Records the {@link ExportingProcess#content} hash, and returns whether an earlier export had the same hash. */
    boolean repeatsContent(ExportingProcess sent) {
        senders.notes(sent.content(), 0).put(VALUE, new byte[0]);
        return senders.peek(sent.content(), VALUE) != null;
    }

    /**
     * Opens the table of how each of a group's gauges was last written, keyed by metric name. Gauges that simply keep
     * each series' last value have no entry.
     */
    Table<String, GaugeWrite> gaugeWrites(GroupingKey key) {
        return new Table<>(senders.notes(idOfGauges(key), 0), Hash64::of, GaugeWrite::decode, GaugeWrite::encode);
    }

    /** Reads how a gauge was last written from an immutable sender table. See {@link #gaugeWrites}. */
    static Optional<GaugeWrite> gaugeWriteIn(Senders all, GroupingKey key, String name) {
        return valueIn(all, idOfGauges(key), Hash64.of(name)).map(GaugeWrite::decode);
    }

    private static long idOfGauges(GroupingKey key) {
        return Hash64.mix(key.hash64(), GAUGES);
    }

    private static Optional<byte[]> valueIn(Senders all, long id, long key) {
        Sender row = all.byId().get(id);
        return Optional.ofNullable(row == null ? null : row.values().get(key));
    }

    /** Returns whether the series was treated as a last-value metric before this export. */
    boolean wasLevel(KnownProcess process, DataPointKey place) {
        return senders.peek(Hash64.mix(process.id(), LEVELS), place.series()) != null;
    }

    /**
     * Returns whether a point's interval includes the previous point's timestamp. The series is then cumulative, and
     * appears in every export for as long as it exists.
     */
    boolean isRepeated(KnownProcess process, DataPointKey place) {
        byte[] last = senders.peek(Hash64.mix(process.id(), LEVELS), place.series());
        return last != null
                && place.startNanos() != 0
                && place.startNanos() < LastGaugePoint.decode(last).timeNanos();
    }

    /** Opens the table of values that a process's current run has reported for each failure condition. */
    Table<FailureCondition, ConditionValues> conditionValues(KnownProcess process) {
        return new Table<>(
                senders.notes(Hash64.mix(process.id(), ~process.run()), 0),
                condition -> Hash64.of(condition.text()),
                ConditionValues::decode,
                ConditionValues::encode);
    }

    /**
     * Adds an export to its resource's run, and returns the updated run. This also renews the process's contributions
     * to gauge sums.
     */
    GaugeRun advanceGaugeRun(GroupingKey key, ProcessMatch match, boolean hasLevels) {
        long sender = match.sent().has(ExportingProcess.Trait.UNIQUE)
                ? match.process().id()
                : match.process().resource();
        SendersDelta.Open row = senders.notes(Hash64.mix(Hash64.mix(key.hash64(), GAUGE_RUN), sender), 0);
        byte[] known = row.get(GAUGE_RUN);
        GaugeRun run =
                known == null ? GaugeRun.begunBy(match) : GaugeRun.decode(known).after(match, hasLevels);
        row.put(GAUGE_RUN, run.encode());
        // Opening a row renews it, which protects it from eviction while the run lasts.
        senders.notes(Hash64.mix(run.owner().run(), OWNERS), 0);
        if (!hasLevels) { // it may be a concurrent process with the same name
            senders.notes(Hash64.mix(match.process().run(), OWNERS), 0);
        }
        senders.notes(idOfGauges(key), 0);
        return run;
    }

    /** Returns the log entry timestamp of the last export of a {@link GaugeRun.Owner#run}, or 0 if unknown. */
    long lastExportNanos(long run) {
        return senders.seenNanos(Hash64.mix(run, OWNERS));
    }

    /** Returns the ID of the {@link GaugeContribution} for one series of one process. */
    static long partId(GaugeRun.Owner owner, DataPointKey place) {
        return Hash64.mix(owner.id(), place.series());
    }

    /** Returns the contributions to a gauge sum, most recently written first. */
    List<GaugeContribution> parts(String name, List<Label> labels) {
        SendersDelta.Open row = senders.notes(idOfSum(name, labels), 0);
        return GaugeContribution.decode(row.get(VALUE), row.get(OWNERS));
    }

    /**
     * Reads a gauge sum's contributions, without their run IDs, from an immutable sender table. Returns empty if the
     * series is not a gauge sum.
     */
    static Optional<List<GaugeContribution>> partsIn(Senders all, String name, List<Label> labels) {
        return valueIn(all, idOfSum(name, labels), VALUE).map(parts -> GaugeContribution.decode(parts, null));
    }

    void putParts(String name, List<Label> labels, List<GaugeContribution> parts, boolean withRuns) {
        SendersDelta.Open row = senders.notes(idOfSum(name, labels), 0);
        row.put(VALUE, GaugeContribution.encode(parts));
        if (withRuns) {
            row.put(OWNERS, GaugeContribution.encodeRuns(parts));
        }
    }

    private static long idOfSum(String name, List<Label> labels) {
        long id = Hash64.of(name);
        for (Label label : labels) {
            id = Hash64.mix(Hash64.mix(id, Hash64.of(label.name())), Hash64.of(label.value()));
        }
        return id;
    }
}
