package dev.quorumgate.state.senders;

import static dev.quorumgate.metrics.sum.CumulativeToDelta.cumulativeCount;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.proto.client.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The last values of one cumulative stream. A <em>lane</em> is a sequence of values that never falls, of which the last
 * is stored with its time. A stream usually has one lane. A reset opens another, and so does a forked process that
 * shares its parent's identity.
 *
 * <ol>
 *   <li>A point that is neither higher nor later than some lane is a retry or delayed, and adds nothing.
 *   <li>Otherwise, it continues the highest lane that is not above it. If exactly one lane is live, only that lane can
 *       be continued, because a single process never returns to its value from before a reset.
 *   <li>A fall of at most an eighth is imprecision, and adds nothing.
 *   <li>Any other point opens a lane, and counts in full.
 * </ol>
 *
 * <p>Prometheus counts every fall as a reset, which would add the whole value whenever two forks alternate. The price
 * of lanes is that a counter is undercounted if it passes its earlier peak within five minutes of a reset. The
 * constants are part of the log format. Single-use.
 */
public final class Lanes {
    private static final int LANES_MAX = 16;
    private static final long LIVE_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final double DIP_SHARE = 7.0 / 8;
    private static final long PARTS_SALT = -1;

    /** What a fall in a stream's value means. */
    public enum Fall {
        RESET_OR_FORK,
        /** The stream has no start time, so its runs share it, and every fall is a new run. */
        RESTART,
        /** The stream may have several writers that pause for any time, so no lane is ever skipped. */
        OTHER_WRITER,
        /** As {@link #OTHER_WRITER}, and the point's writer is unknown, so it cannot have more than doubled a lane. */
        NEW_WRITER,
        /** The value is a sum of several points, which a collector may have split between requests. */
        MISSING_PART
    }

    /**
     * The effect of a point.
     *
     * @param base the value up to which the point was already counted, or null if it counts in full
     * @param mayBeFork true if the value has fallen, or continues another lane than the latest
     */
    public record Step(@Nullable Metric base, boolean mayBeFork) {}

    private record Lane(int slot, Metric value, double count, long millis) {}

    private final Row row;
    private final long streamId;
    private final List<Lane> lanes = new ArrayList<>();

    /**
     * Reads the lanes of a stream.
     *
     * @param assumedNanos the time to assume for a value that an older log format stored without one
     * @param work receives the size of each stored value
     */
    public Lanes(Row row, long streamId, long assumedNanos, LongConsumer work) {
        this.row = row;
        this.streamId = streamId;
        for (byte[] stored = row.get(streamId); stored != null; stored = row.get(streamId + lanes.size())) {
            work.accept(stored.length);
            Metric value = CumulativeToDelta.decodeValue(stored);
            if (value.hasTimestampMs()) {
                lanes.add(new Lane(lanes.size(), value, cumulativeCount(value), value.getTimestampMs()));
            } else {
                put(lanes.size(), value, TimeUnit.NANOSECONDS.toMillis(assumedNanos));
            }
        }
    }

    public boolean isEmpty() {
        return lanes.isEmpty();
    }

    /** Records a point. */
    public Step advance(Metric value, long timeNanos, Fall fall) {
        long millis = TimeUnit.NANOSECONDS.toMillis(timeNanos);
        double count = cumulativeCount(value);
        if (fall == Fall.MISSING_PART) {
            row.put(Hash64.mix(streamId, PARTS_SALT), new byte[0]); // a single part does not show that it is one
        }
        Lane latest = null;
        for (Lane lane : lanes) {
            if (lane.count >= count && lane.millis >= millis) {
                return new Step(value, false);
            }
            latest = latest == null || lane.millis >= latest.millis ? lane : latest;
        }
        if (latest == null) {
            return open(value, millis, fall);
        }
        List<Lane> candidates = switch (fall) {
            case RESTART -> List.of(latest);
            case OTHER_WRITER -> lanes;
            case NEW_WRITER ->
                lanes.stream().filter(lane -> count <= 2 * lane.count).toList();
            case RESET_OR_FORK, MISSING_PART -> lanes.size() == 1 ? lanes : findCandidates(latest, millis);
        };
        Lane continued = findContinued(candidates, count, fall == Fall.RESTART ? 1 : DIP_SHARE);
        if (continued != null) {
            Metric kept = count > continued.count
                    ? CumulativeToDelta.stripForStorage(CumulativeToDelta.fillMissingSum(value, continued.value))
                    : continued.value;
            put(continued.slot, kept, Math.max(continued.millis, millis));
            boolean hasSwitched = continued.millis < latest.millis && millis >= latest.millis;
            return new Step(continued.value, hasSwitched || (count < continued.count && fall == Fall.RESET_OR_FORK));
        }
        return row.get(Hash64.mix(streamId, PARTS_SALT)) == null ? open(value, millis, fall) : new Step(value, false);
    }

    private List<Lane> findCandidates(Lane latest, long millis) {
        // If exports are more than five minutes apart, the lanes that were live at the last one still are.
        long liveSince = (millis - latest.millis > LIVE_MILLIS ? latest.millis : millis) - LIVE_MILLIS;
        List<Lane> live =
                lanes.stream().filter(lane -> lane.millis >= liveSince).toList();
        // Among several forks, one may return after a pause. A delayed point is from before the latest reset instead.
        return live.size() == 1 || millis < latest.millis ? live : lanes;
    }

    /** Returns the highest lane that is not above the count, or else the lowest from which the count is a dip. */
    private static @Nullable Lane findContinued(List<Lane> candidates, double count, double dipShare) {
        Lane below = null;
        Lane above = null;
        for (Lane lane : candidates) {
            if (lane.count <= count) {
                below = below == null || lane.count > below.count ? lane : below;
            } else if (lane.count * dipShare <= count) {
                above = above == null || lane.count < above.count ? lane : above;
            }
        }
        return below != null ? below : above;
    }

    private Step open(Metric value, long millis, Fall fall) {
        int slot = lanes.size();
        if (slot == LANES_MAX) {
            Lane oldest = lanes.get(0);
            for (Lane lane : lanes) {
                oldest = lane.millis < oldest.millis ? lane : oldest;
            }
            if (fall != Fall.RESTART && millis - oldest.millis <= LIVE_MILLIS) {
                return new Step(value, true); // replacing a live lane would count its value again at every export
            }
            slot = oldest.slot;
        }
        put(slot, CumulativeToDelta.stripForStorage(value), millis);
        return new Step(null, lanes.size() > 1 && fall == Fall.RESET_OR_FORK);
    }

    private void put(int slot, Metric value, long millis) {
        Lane lane = new Lane(slot, value, cumulativeCount(value), millis);
        if (slot == lanes.size()) {
            lanes.add(lane);
        } else {
            lanes.set(slot, lane);
        }
        row.put(
                streamId + slot,
                value.toBuilder().setTimestampMs(millis).build().toByteArray());
    }
}
