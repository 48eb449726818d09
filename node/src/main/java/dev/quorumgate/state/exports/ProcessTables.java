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
 * The tables in which the cluster remembers processes. Each is a row of the one table of {@link Senders}, so one limit bounds them all. This class
 * makes their ids, which belong to the format of the log. A change takes effect with the next {@link SendersDelta#endAttempt}.
 */
final class ProcessTables {
    /** The key in a row that has a single value. */
    static final long VALUE = 0;

    /** Distinguishes the levels of a process from its other rows. */
    private static final long LEVELS = 1;

    private static final long GAUGES = 2;
    private static final long STARTS = 3;
    private static final long GAUGE_RUN = 4;
    private static final long OWNERS = 5;

    /** The resources that send one series share this many places, so that a busy job needs no row for each of its processes. */
    private static final int START_PLACES = 256;

    private final SendersDelta senders;

    /** The values of one row, by their keys. */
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

    /** Returns the process under a key, as it was before this export. */
    @Nullable
    KnownProcess process(long key) {
        byte[] encoded = senders.peek(key, VALUE);
        return encoded == null ? null : KnownProcess.decode(encoded);
    }

    /** Returns the key for a process whose own key is taken by one with another name. */
    static long keyWithName(long key, ExportingProcess sent) {
        return Hash64.mix(key, sent.name());
    }

    /** Returns the key for a process whose own key is taken by one with the same name. */
    static long keyWithResource(long key, ExportingProcess sent) {
        return Hash64.mix(key, sent.resource());
    }

    /** @param startNanos see {@link Sender#startNanos} */
    void putProcess(long key, long startNanos, KnownProcess process) {
        senders.notes(key, startNanos).put(VALUE, process.encode());
    }

    void removeProcess(long key) {
        senders.remove(key);
    }

    /** Returns the last export of a forgotten process; 0 if none with this key was forgotten. */
    long forgottenNanos(long key) {
        return senders.markOf(key);
    }

    /** Returns the value of a stream as it was before this export, and does not renew its sender. */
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

    /** Returns the sums of the deltas that the present run of a process has sent for its levels. */
    Table<DataPointKey, Metric> summedDeltas(KnownProcess process) {
        return new Table<>(
                senders.notes(Hash64.mix(Hash64.mix(process.id(), LEVELS), process.run()), 0),
                DataPointKey::series,
                CumulativeToDelta::decode,
                Metric::toByteArray);
    }

    /** Returns the latest new stream of a series, by the hash of its resource. Another resource may have taken the place. */
    Table<Long, LastStreamStart> lastStarts(String job, DataPointKey place) {
        return new Table<>(
                senders.notes(Hash64.mix(Hash64.mix(Hash64.of(job), STARTS), place.series()), 0),
                resource -> Math.floorMod(resource, START_PLACES),
                LastStreamStart::decode,
                LastStreamStart::encode);
    }

    /** Remembers {@link ExportingProcess#content}, and returns whether an earlier export had the same. */
    boolean repeatsContent(ExportingProcess sent) {
        senders.notes(sent.content(), 0).put(VALUE, new byte[0]);
        return senders.peek(sent.content(), VALUE) != null;
    }

    /** Returns how the gauges of a group were last written, by their names. Those that keep the last value of each series are missing. */
    Table<String, GaugeWrite> gaugeWrites(GroupingKey key) {
        return new Table<>(senders.notes(idOfGauges(key), 0), Hash64::of, GaugeWrite::decode, GaugeWrite::encode);
    }

    /** Returns one row of {@link #gaugeWrites} in a view. */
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

    /** Returns whether a series was a level before this export. */
    boolean wasLevel(KnownProcess process, DataPointKey place) {
        return senders.peek(Hash64.mix(process.id(), LEVELS), place.series()) != null;
    }

    /** Returns whether a point covers the time of the previous one. Such a series is cumulative, and is in each export for as long as it exists. */
    boolean isRepeated(KnownProcess process, DataPointKey place) {
        byte[] last = senders.peek(Hash64.mix(process.id(), LEVELS), place.series());
        return last != null
                && place.startNanos() != 0
                && place.startNanos() < LastGaugePoint.decode(last).timeNanos();
    }

    /** Returns what the present run of a process has counted for each condition. */
    Table<FailureCondition, ConditionValues> conditionValues(KnownProcess process) {
        return new Table<>(
                senders.notes(Hash64.mix(process.id(), ~process.run()), 0),
                condition -> Hash64.of(condition.text()),
                ConditionValues::decode,
                ConditionValues::encode);
    }

    /** Adds an export to the run of its resource, and returns that run. This also keeps the process in its sums. */
    GaugeRun advanceGaugeRun(GroupingKey key, ProcessMatch match, boolean hasLevels) {
        long sender = match.sent().has(ExportingProcess.Trait.UNIQUE)
                ? match.process().id()
                : match.process().resource();
        SendersDelta.Open row = senders.notes(Hash64.mix(Hash64.mix(key.hash64(), GAUGE_RUN), sender), 0);
        byte[] known = row.get(GAUGE_RUN);
        GaugeRun run =
                known == null ? GaugeRun.begunBy(match) : GaugeRun.decode(known).after(match, hasLevels);
        row.put(GAUGE_RUN, run.encode());
        // A row that is opened is renewed, and so is not forgotten while the run lasts.
        senders.notes(Hash64.mix(run.owner().run(), OWNERS), 0);
        if (!hasLevels) { // it may be a concurrent process with the same name
            senders.notes(Hash64.mix(match.process().run(), OWNERS), 0);
        }
        senders.notes(idOfGauges(key), 0);
        return run;
    }

    /** Returns the time of the log entry with the last export of a {@link GaugeRun.Owner#run}; 0 if it is unknown. */
    long lastExportNanos(long run) {
        return senders.seenNanos(Hash64.mix(run, OWNERS));
    }

    /** Returns the id of the {@link GaugeContribution} that a process has in the sum for a series. */
    static long partId(GaugeRun.Owner owner, DataPointKey place) {
        return Hash64.mix(owner.id(), place.series());
    }

    /** Returns the parts of a sum of levels, the last written first. */
    List<GaugeContribution> parts(String name, List<Label> labels) {
        SendersDelta.Open row = senders.notes(idOfSum(name, labels), 0);
        return GaugeContribution.decode(row.get(VALUE), row.get(OWNERS));
    }

    /** The same in a view, without their runs; empty if the series is no sum of levels. */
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
