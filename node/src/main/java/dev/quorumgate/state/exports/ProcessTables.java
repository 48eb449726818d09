package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.delta.SendTimes;
import dev.quorumgate.state.delta.SendersDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.senders.Contribution;
import dev.quorumgate.state.senders.KnownProcess;
import dev.quorumgate.state.senders.Row;
import dev.quorumgate.state.senders.SendTime;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.WriterSum;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the state that the cluster tracks for OTLP processes. Each kind of state is a key-value map, which
 * {@link Senders} stores under a row ID, so that a single size limit bounds all of them. This class derives the row
 * IDs, which are part of the log format. The next {@link SendersDelta#commitOrDiscard} commits or discards each change.
 */
final class ProcessTables {
    /** The key in a row that has a single value. */
    static final long VALUE = 0;

    /** The hash salt that distinguishes a process's last-value rows from its other rows. */
    private static final long LAST_VALUES = 1;

    private static final long GAUGES = 2;
    private static final long STARTS = 3;
    private static final long GAUGE_RUN = 4;
    private static final long OWNERS = 5;
    private static final long RULE_SUM = 6;
    private static final long UP_DOWN_SUM = 7;
    private static final long HOST_TOTALS = 8;
    private static final long HOST_VALUES = 9;
    private static final long SEND_TIMES = 10;
    private static final long ALIGNED_SUMMARIES = 11;

    /** The assumed export interval of a sum's rows. A recount uses them at least every five minutes. */
    private static final int SUM_INTERVAL_SECONDS = 120;

    /**
     * The number of hash buckets shared by all resources that send a series, so that a busy job does not need an entry
     * per process.
     */
    private static final int START_BUCKETS = 256;

    private final SendersDelta senders;

    /** A typed map backed by one row of the sender table. */
    record Table<K, V>(
            SendersDelta.MutableRow row,
            ToLongFunction<K> idOf,
            Function<byte[], V> decode,
            Function<V, byte[]> encode) {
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

    SendTime sendTimeOf(long nanos) {
        return senders.sendTimeOf(nanos);
    }

    /** Returns the process stored under a key before this export, or null if there was none. */
    @Nullable
    KnownProcess findProcess(long key, ExportingProcess exporter) {
        byte[] encoded = senders.peekValue(key, VALUE);
        if (encoded == null) {
            return null;
        }
        KnownProcess process = KnownProcess.decode(encoded);
        return process.withTime(process.timeNanos() - senders.findLead(key, process.timeNanos(), exporter.timeNanos()));
    }

    /** Returns the fallback key for a process whose key is taken by a process with a different name. */
    static long keyWithName(long key, ExportingProcess exporter) {
        return Hash64.mix(key, exporter.nameHash());
    }

    /** Returns the fallback key for a process whose key is taken by a process with the same name. */
    static long keyWithResource(long key, ExportingProcess exporter) {
        return Hash64.mix(key, exporter.resourceHash());
    }

    /** Stores a process under a key. See {@link Sender#startNanos} for the start time. */
    void putProcess(long key, long startNanos, KnownProcess process) {
        senders.openMetadataRow(key, startNanos).put(VALUE, process.encode());
    }

    void removeProcess(long key) {
        senders.remove(key);
    }

    /** Returns the last export time of an evicted process, or 0 if no process with this key was evicted. */
    long tombstoneSeenNanos(long key) {
        return senders.tombstoneSeenNanos(key);
    }

    /** Returns a stream's value from before this export, without updating its sender's last-seen time. */
    Optional<Metric> findStreamValue(StreamIds stream) {
        return Optional.ofNullable(senders.peekValue(stream.sender(), stream.id()))
                .map(CumulativeToDelta::decodeValue);
    }

    boolean hasValue(StreamIds stream) {
        return senders.peekValue(stream.sender(), stream.id()) != null;
    }

    Table<DataPointKey, LastGaugePoint> openLastGaugePoints(KnownProcess process) {
        return new Table<>(
                senders.openMetadataRow(Hash64.mix(process.id(), LAST_VALUES), 0),
                DataPointKey::seriesHash,
                LastGaugePoint::decode,
                LastGaugePoint::encode);
    }

    /** Opens the table of deltas that a process's current run has accumulated for its last-value metrics. */
    Table<DataPointKey, Metric> openAccumulatedDeltas(KnownProcess process) {
        return new Table<>(
                senders.openMetadataRow(Hash64.mix(Hash64.mix(process.id(), LAST_VALUES), process.runSequence()), 0),
                DataPointKey::seriesHash,
                CumulativeToDelta::decodeValue,
                Metric::toByteArray);
    }

    /**
     * Opens the table of a series' latest stream starts, keyed by resource hash. Resources share buckets, so a value
     * may belong to another resource.
     */
    Table<Long, LastStreamStart> openLastStreamStarts(String job, DataPointKey pointKey) {
        return new Table<>(
                senders.openMetadataRow(Hash64.mix(Hash64.mix(Hash64.of(job), STARTS), pointKey.seriesHash()), 0),
                resource -> Math.floorMod(resource, START_BUCKETS),
                LastStreamStart::decode,
                LastStreamStart::encode);
    }

    /**
     * Records the {@link ExportingProcess#contentHash} hash, and returns whether an earlier export had the same hash.
     */
    boolean detectDuplicateContent(ExportingProcess exporter) {
        senders.openMetadataRow(exporter.contentHash(), 0).put(VALUE, new byte[0]);
        return senders.peekValue(exporter.contentHash(), VALUE) != null;
    }

    /**
     * Opens the table of how each of a group's gauges was last written, keyed by metric name. Gauges that simply keep
     * each series' last value have no entry.
     */
    Table<String, GaugeWrite> openGaugeWrites(GroupingKey key) {
        return new Table<>(
                senders.openMetadataRow(gaugeWritesRowId(key), 0), Hash64::of, GaugeWrite::decode, GaugeWrite::encode);
    }

    /** Reads how a gauge was last written from an immutable sender table. See {@link #openGaugeWrites}. */
    static Optional<GaugeWrite> findGaugeWrite(Senders senderTable, GroupingKey key, String name) {
        return findValue(senderTable, gaugeWritesRowId(key), Hash64.of(name)).map(GaugeWrite::decode);
    }

    private static long gaugeWritesRowId(GroupingKey key) {
        return Hash64.mix(key.hash64(), GAUGES);
    }

    private static Optional<byte[]> findValue(Senders senderTable, long id, long key) {
        Sender row = senderTable.byId().get(id);
        return Optional.ofNullable(row == null ? null : row.values().get(key));
    }

    /** Returns whether the series was treated as a last-value metric before this export. */
    boolean wasLastValueMetric(KnownProcess process, DataPointKey pointKey) {
        return senders.peekValue(Hash64.mix(process.id(), LAST_VALUES), pointKey.seriesHash()) != null;
    }

    /**
     * Returns whether a point's interval includes the previous point's timestamp. The series is then cumulative, and
     * appears in every export for as long as it exists.
     */
    boolean isCumulativeSeries(KnownProcess process, DataPointKey pointKey) {
        byte[] last = senders.peekValue(Hash64.mix(process.id(), LAST_VALUES), pointKey.seriesHash());
        return last != null
                && pointKey.startNanos() != 0
                && pointKey.startNanos() < LastGaugePoint.decode(last).time().nanos();
    }

    /** Opens the table of values that a process's current run has reported for each failure condition. */
    Table<FailureCondition, ConditionValues> openConditionValues(KnownProcess process) {
        return new Table<>(
                senders.openMetadataRow(Hash64.mix(process.id(), ~process.runSequence()), 0),
                condition -> Hash64.of(condition.text()),
                ConditionValues::decode,
                ConditionValues::encode);
    }

    /**
     * Adds an export to its resource's run, and returns the updated run. This also renews the process's contributions
     * to gauge sums.
     */
    GaugeRun advanceGaugeRun(GroupingKey key, ProcessMatch match, boolean hasGauges) {
        long sender = match.exporter().has(ExportingProcess.Trait.UNIQUE)
                ? match.process().id()
                : match.process().resource();
        long id = Hash64.mix(Hash64.mix(key.hash64(), GAUGE_RUN), sender);
        SendersDelta.MutableRow row = senders.openMetadataRow(id, 0);
        GaugeRun run = Optional.ofNullable(row.get(GAUGE_RUN))
                .map(GaugeRun::decode)
                .map(old -> old.earlierBy(
                        senders.findLead(id, old.lastNanos(), match.exporter().timeNanos())))
                .map(old -> old.withExport(match, hasGauges))
                .orElseGet(() -> GaugeRun.fromFirstExport(match));
        row.put(GAUGE_RUN, run.encode());
        // Opening a row renews it, which protects it from eviction while the run lasts.
        senders.openMetadataRow(Hash64.mix(run.owner().run(), OWNERS), 0);
        if (!hasGauges) { // it may be a concurrent process with the same name
            senders.openMetadataRow(Hash64.mix(match.process().runSequence(), OWNERS), 0);
        }
        senders.openMetadataRow(gaugeWritesRowId(key), 0);
        return run;
    }

    /** Returns the log entry timestamp of the last export of a {@link GaugeRun.Owner#run}, or 0 if unknown. */
    long lastExportNanos(long run) {
        return senders.seenNanos(Hash64.mix(run, OWNERS));
    }

    /** Returns the ID of the {@link GaugeContribution} for one series of one process. */
    static long contributionId(GaugeRun.Owner owner, DataPointKey pointKey) {
        return Hash64.mix(owner.id(), pointKey.seriesHash());
    }

    /** Returns the ID of a series' {@link WriterSum}. Unless the mode is a sum, the series is an up-down counter. */
    static long sumId(String name, List<Label> labels, GaugeMode mode) {
        return Hash64.mix(Label.seriesId(name, labels), mode.isSum() ? RULE_SUM : UP_DOWN_SUM);
    }

    /** Opens the sum of a series. A new sum takes over the contributions that log format 12 has stored. */
    WriterSum openSum(String name, List<Label> labels, GaugeMode mode, long nowNanos) {
        WriterSum sum = new WriterSum(
                id -> senders.openMetadataRow(id, 0).expectUseEvery(mode.isSum() ? SUM_INTERVAL_SECONDS : 0),
                sumId(name, labels, mode),
                nowNanos);
        // Format 12 may have mixed such a series up with another metric's, see Label.hashSeries.
        if (sum.isNew() && mode.isSum() && !labels.get(0).name().equals(name)) {
            long oldId = Label.hashSeries(name, labels);
            List<GaugeContribution> old =
                    GaugeContribution.decode(senders.peekValue(oldId, VALUE), senders.peekValue(oldId, OWNERS));
            senders.chargeForDecoding((long) GaugeContribution.BYTES * old.size());
            sum.addAll(old.stream()
                    .map(each -> new Contribution(
                            each.id(),
                            each.value(),
                            each.timeNanos() + CurrentPoints.RECENT_NANOS,
                            Contribution.NEVER,
                            Contribution.NEVER,
                            each.run()))
                    .toList());
        }
        return sum;
    }

    /** Opens the values that a group exposes for a host counter, keyed by {@link Label#seriesId}. */
    Row openHostTotals(GroupingKey key, String name) {
        return senders.openMetadataRow(Hash64.mix(Hash64.mix(key.hash64(), HOST_TOTALS), Hash64.of(name)), 0);
    }

    /** Opens the {@link Lanes} of a host's counters, keyed by {@link Label#seriesId}. */
    Row openHostValues(GroupingKey key, String host) {
        return senders.openMetadataRow(Hash64.mix(Hash64.mix(key.hash64(), HOST_VALUES), Hash64.of(host)), 0);
    }

    Table<DataPointKey, CumulativePoints.AlignedPoint> openAlignedSummaries(KnownProcess process) {
        return new Table<>(
                senders.openMetadataRow(Hash64.mix(process.resource(), ALIGNED_SUMMARIES), 0),
                DataPointKey::seriesHash,
                CumulativePoints.AlignedPoint::decode,
                CumulativePoints.AlignedPoint::encode);
    }

    SendTimes openSendTimes(GroupingKey key, EntryContext entry) {
        long seriesCount = Optional.ofNullable(entry.groups().group(key))
                .map(group -> group.families().seriesCount())
                .orElse(0L);
        return new SendTimes(senders, Hash64.mix(key.hash64(), SEND_TIMES), seriesCount, entry.timeNanos());
    }

    /** Returns the contributions to a gauge sum of log format 12, most recently written first. */
    List<GaugeContribution> readContributions(String name, List<Label> labels) {
        SendersDelta.MutableRow row = senders.openMetadataRow(Label.hashSeries(name, labels), 0);
        return GaugeContribution.decode(row.get(VALUE), row.get(OWNERS));
    }

    /**
     * Reads a gauge sum's contributions, without their run IDs, from an immutable sender table. Returns empty if the
     * series is not a gauge sum.
     */
    static Optional<List<GaugeContribution>> findContributions(Senders senderTable, String name, List<Label> labels) {
        return findValue(senderTable, Label.hashSeries(name, labels), VALUE)
                .map(contributions -> GaugeContribution.decode(contributions, null));
    }

    static boolean hasContributions(Senders senderTable, String name, List<Label> labels) {
        return senderTable.byId().get(Label.hashSeries(name, labels)) != null;
    }

    void putContributions(String name, List<Label> labels, List<GaugeContribution> contributions, boolean withRuns) {
        SendersDelta.MutableRow row = senders.openMetadataRow(Label.hashSeries(name, labels), 0);
        row.put(VALUE, GaugeContribution.encode(contributions));
        if (withRuns) {
            row.put(OWNERS, GaugeContribution.encodeRunIds(contributions));
        }
    }
}
