package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Group;
import java.util.Comparator;

/** An order of groups. Groups that are equal in it are sorted by their keys, so the order is total. */
public record GroupOrder(Sort sort, Direction direction) {
    /** The sort value. */
    public enum Sort {
        KEY('k', Direction.ASC),
        /** Time since the last successful push. */
        AGE('a', Direction.DESC),
        /** Size of the metrics in the store, in bytes. */
        SIZE('s', Direction.DESC),
        /** Time of the last failed push. Groups without a failure have the earliest time. */
        LAST_FAILURE('f', Direction.DESC);

        private final char code;
        private final Direction usual;

        Sort(char code, Direction usual) {
            this.code = code;
            this.usual = usual;
        }

        /** Returns the usual direction: old, large or failing groups come first. */
        public Direction usual() {
            return usual;
        }

        /** Returns the code for a cursor. */
        byte code() {
            return (byte) code;
        }
    }

    /** Up or down. */
    public enum Direction {
        ASC,
        DESC;

        /** Returns the code for a cursor. */
        byte code() {
            return (byte) (this == ASC ? 'u' : 'd');
        }
    }

    /**
     * The place of a group in the order.
     *
     * @param value grows with the sort value
     */
    public record Place(long value, GroupingKey key) {}

    /** Returns the place of a group. */
    Place place(Group group) {
        long value = switch (sort) {
            case KEY -> 0;
            case AGE -> -group.pushTimeNanos();
            case SIZE -> group.families().metricBytes();
            case LAST_FAILURE -> group.failure().timeNanos();
        };
        return new Place(value, group.key());
    }

    Comparator<Place> comparator() {
        if (sort == Sort.KEY) {
            Comparator<Place> byKey = Comparator.comparing(Place::key);
            return direction == Direction.ASC ? byKey : byKey.reversed();
        }
        Comparator<Place> byValue = Comparator.comparingLong(Place::value);
        return (direction == Direction.ASC ? byValue : byValue.reversed()).thenComparing(Place::key);
    }
}
