package dev.quorumgate.state.senders;

import dev.quorumgate.metrics.model.Hash64;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One gauge series that is the sum of its writers' last values. A {@link Contribution} leaves the sum when it expires,
 * or when a later run replaces it: another writer has started since the value was sent, and the value's writer has
 * missed its next export.
 *
 * <p>The contributions are spread over buckets by linear hashing, and a header summarizes each bucket. An update
 * therefore reads one bucket, plus those with a contribution to remove. The sum is always recomputed instead of
 * adjusted, so rounding errors and evictions cause no lasting error. The constants are part of the log format.
 * Single-use.
 */
public final class WriterSum {
    /** The time for which a run hides earlier runs. It is limited, because their clocks may merely be behind. */
    private static final long ORDER_NANOS = Duration.ofMinutes(15).toNanos();

    private static final int AVERAGE_BUCKET_SIZE = 64;
    private static final int BUCKET_SIZE_MAX = 400;
    private static final int BUCKETS_MAX = 256;

    // The keys within a row, which identify its kind: other rows use hashes and small positive numbers. The first
    // bucket shares the header's row.
    private static final long HEADER = -101;
    private static final long CONTRIBUTIONS = -102;

    /**
     * The summary of a bucket.
     *
     * @param nextDueNanos the earliest due time that had not passed when the bucket was written
     * @param overdueSentNanos the earliest send time among the other contributions
     */
    private record Bucket(double sum, long size, long expiresNanos, long nextDueNanos, long overdueSentNanos) {
        static final int BYTES = 5 * Long.BYTES;
        static final Bucket EMPTY = new Bucket(0, 0, Contribution.NEVER, Contribution.NEVER, Contribution.NEVER);
    }

    private final LongFunction<Row> rows;
    private final long id;
    private final long nowNanos;
    private final List<Bucket> buckets = new ArrayList<>();
    private final SortedMap<Integer, List<Contribution>> loaded = new TreeMap<>();
    private final boolean isNew;

    // The latest start and send times on the writers' clocks, and the log entry time at which putRun last accepted a
    // value.
    private long latestStartNanos;
    private long latestSentNanos;
    private long receivedNanos;
    private boolean isTruncated;

    public WriterSum(LongFunction<Row> rows, long id, long nowNanos) {
        this(rows, id, nowNanos, rows.apply(id).get(HEADER));
    }

    private WriterSum(LongFunction<Row> rows, long id, long nowNanos, byte @Nullable [] header) {
        this.rows = rows;
        this.id = id;
        this.nowNanos = nowNanos;
        this.isNew = header == null;
        if (header == null) {
            buckets.add(Bucket.EMPTY);
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(header);
        latestStartNanos = in.getLong();
        latestSentNanos = in.getLong();
        receivedNanos = in.getLong();
        while (in.hasRemaining()) {
            buckets.add(new Bucket(in.getDouble(), in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        }
    }

    /** Returns whether a stored sum may have contributions to remove, or empty if the sum is not stored. */
    public static Optional<Boolean> needsRecount(Senders senders, long id, long nowNanos) {
        return Optional.ofNullable(senders.byId().get(id))
                .map(row -> readHeader(row.values(), nowNanos))
                .map(sum -> sum.buckets.stream().anyMatch(sum::isOutdated));
    }

    private static WriterSum readHeader(StreamValues row, long nowNanos) {
        LongFunction<Row> noRows = any -> {
            throw new IllegalStateException("only the header is read");
        };
        return new WriterSum(noRows, 0, nowNanos, row.get(HEADER));
    }

    public boolean isNew() {
        return isNew;
    }

    /** Fills a new sum. */
    public void addAll(List<Contribution> contributions) {
        load(0).addAll(contributions);
    }

    public Optional<Contribution> find(long contributionId) {
        return load(bucketOf(contributionId)).stream()
                .filter(each -> each.id() == contributionId)
                .findFirst();
    }

    /** Adds or replaces a contribution. One that is not finite only removes its predecessor. */
    public void put(Contribution contribution) {
        remove(contribution.id());
        if (Double.isFinite(contribution.value())) {
            load(bucketOf(contribution.id())).add(0, contribution);
        }
    }

    public void remove(long contributionId) {
        load(bucketOf(contributionId)).removeIf(each -> each.id() == contributionId);
    }

    /**
     * Puts the contribution of a run that replaces earlier runs, unless a later run has already replaced it. From now
     * on, contributions expire only when another arrives, so the last run's value stays after the run has ended.
     */
    public void putRun(Contribution contribution, long startNanos) {
        if (nowNanos - receivedNanos > ORDER_NANOS) {
            latestStartNanos = 0;
            latestSentNanos = 0;
        }
        if (!isReplaced(contribution)) {
            latestStartNanos = Math.max(latestStartNanos, Math.min(startNanos, contribution.sentNanos() - 1));
            latestSentNanos = Math.max(latestSentNanos, contribution.sentNanos());
            receivedNanos = nowNanos;
            put(contribution);
        }
    }

    /** Returns whether a recent run has started at or after a time on the writers' clocks. */
    public boolean precedesLatestStart(long nanos) {
        return nanos <= latestStartNanos && nowNanos - receivedNanos <= ORDER_NANOS;
    }

    /**
     * Removes outdated contributions, stores the changes, and returns the sum.
     *
     * @param renewal may postpone the expiry of a contribution that has expired
     */
    public double store(UnaryOperator<Contribution> renewal) {
        for (int i = 0; i < buckets.size(); i++) {
            if (isOutdated(buckets.get(i))) {
                load(i);
            }
        }
        loaded.forEach((index, contributions) -> {
            contributions.replaceAll(each -> isExpired(each.expiresNanos()) ? renewal.apply(each) : each);
            contributions.removeIf(each -> isExpired(each.expiresNanos()) || isReplaced(each));
            buckets.set(index, summarize(contributions));
        });
        for (long size = size(); size > (long) AVERAGE_BUCKET_SIZE * buckets.size() && buckets.size() < BUCKETS_MAX; ) {
            addBucket();
        }
        loaded.forEach((index, contributions) -> {
            List<Contribution> kept = contributions.subList(0, Math.min(contributions.size(), BUCKET_SIZE_MAX));
            isTruncated |= kept.size() < contributions.size();
            buckets.set(index, summarize(kept));
            rowOf(index).put(CONTRIBUTIONS, Contribution.encode(kept));
        });
        rowOf(0).put(HEADER, encodeHeader(LongUnaryOperator.identity()));
        double sum = 0;
        for (Bucket bucket : buckets) {
            sum += bucket.sum;
        }
        return sum;
    }

    private byte[] encodeHeader(LongUnaryOperator clusterTime) {
        ByteBuffer header = ByteBuffer.allocate(3 * Long.BYTES + Bucket.BYTES * buckets.size())
                .putLong(latestStartNanos)
                .putLong(latestSentNanos)
                .putLong(receivedNanos == 0 ? 0 : clusterTime.applyAsLong(receivedNanos));
        for (Bucket bucket : buckets) {
            header.putLong(Double.doubleToLongBits(bucket.sum)) // with a canonical NaN
                    .putLong(bucket.size)
                    .putLong(bucket.size == 0 ? Contribution.NEVER : clusterTime.applyAsLong(bucket.expiresNanos))
                    .putLong(bucket.nextDueNanos)
                    .putLong(bucket.overdueSentNanos);
        }
        return header.array();
    }

    /** Returns the values of a row that change if its log entry times are rewritten, or none if it is not a sum's. */
    public static SortedMap<Long, byte[]> mapClusterTimes(StreamValues row, LongUnaryOperator mapper) {
        SortedMap<Long, byte[]> changed = new TreeMap<>();
        if (row.get(HEADER) != null) {
            changed.put(HEADER, readHeader(row, 0).encodeHeader(mapper));
        }
        if (row.get(CONTRIBUTIONS) != null) {
            List<Contribution> contributions = Contribution.decode(row.get(CONTRIBUTIONS));
            contributions.replaceAll(each -> each.withExpiry(mapper.applyAsLong(each.expiresNanos())));
            changed.put(CONTRIBUTIONS, Contribution.encode(contributions));
        }
        return changed;
    }

    /** Returns the number of contributions after {@link #store}. */
    public long size() {
        long size = 0;
        for (Bucket bucket : buckets) {
            size += bucket.size;
        }
        return size;
    }

    /** Returns whether {@link #store} dropped the oldest contributions of a bucket, because there are too many. */
    public boolean isTruncated() {
        return isTruncated;
    }

    private boolean isOutdated(Bucket bucket) {
        return bucket.size > 0
                && (isExpired(bucket.expiresNanos)
                        || isOverdue(bucket.nextDueNanos)
                        || bucket.overdueSentNanos <= latestStartNanos);
    }

    private boolean isExpired(long expiresNanos) {
        return expiresNanos < (receivedNanos == 0 ? nowNanos : receivedNanos);
    }

    private boolean isReplaced(Contribution contribution) {
        return contribution.sentNanos() <= latestStartNanos && isOverdue(contribution.dueNanos());
    }

    /** Compares a time with the writers' clock, which has kept running since the last contribution. */
    private boolean isOverdue(long dueNanos) {
        return dueNanos - latestSentNanos <= nowNanos - receivedNanos;
    }

    private Bucket summarize(List<Contribution> contributions) {
        double sum = 0;
        long expires = Contribution.NEVER;
        long nextDue = Contribution.NEVER;
        long overdueSent = Contribution.NEVER;
        for (Contribution each : contributions) {
            sum += each.value();
            expires = Math.min(expires, each.expiresNanos());
            if (isOverdue(each.dueNanos())) {
                overdueSent = Math.min(overdueSent, each.sentNanos());
            } else {
                nextDue = Math.min(nextDue, each.dueNanos());
            }
        }
        return new Bucket(sum, contributions.size(), expires, nextDue, overdueSent);
    }

    /** Splits the next bucket in turn. */
    private void addBucket() {
        int added = buckets.size();
        List<Contribution> split = load(added - Integer.highestOneBit(added));
        buckets.add(Bucket.EMPTY);
        split.stream().filter(each -> bucketOf(each.id()) == added).forEachOrdered(load(added)::add);
        split.removeIf(each -> bucketOf(each.id()) == added);
    }

    private int bucketOf(long contributionId) {
        int half = Integer.highestOneBit(buckets.size());
        int index = (int) contributionId & (2 * half - 1);
        return index < buckets.size() ? index : index - half;
    }

    private List<Contribution> load(int index) {
        return loaded.computeIfAbsent(
                index,
                any -> Contribution.decode(
                        buckets.get(index).size == 0 ? null : rowOf(index).get(CONTRIBUTIONS)));
    }

    private Row rowOf(int index) {
        return rows.apply(index == 0 ? id : Hash64.mix(id, index));
    }
}
