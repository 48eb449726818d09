package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Group;
import java.util.Comparator;

/** The sort order of a group list. Ties are broken by grouping key, so the order is total. */
public record GroupOrder(Sort sort, Direction direction) {
    /** The field by which groups are sorted. */
    public enum Sort {
        KEY('k', Direction.ASC),
        /** Time since the last successful push. */
        AGE('a', Direction.DESC),
        /** Size of the metrics in the store, in bytes. */
        SIZE('s', Direction.DESC),
        /** Time of the last failed push. Groups without a failure have the earliest time. */
        LAST_FAILURE('f', Direction.DESC);

        private final char cursorCode;
        private final Direction defaultDirection;

        Sort(char cursorCode, Direction defaultDirection) {
            this.cursorCode = cursorCode;
            this.defaultDirection = defaultDirection;
        }

        /** Returns the default direction, which puts old, large or failing groups first. */
        public Direction defaultDirection() {
            return defaultDirection;
        }

        /** Returns the byte that identifies this sort field in a page cursor. */
        byte cursorCode() {
            return (byte) cursorCode;
        }
    }

    /** The sort direction. */
    public enum Direction {
        ASC,
        DESC;

        /** Returns the byte that identifies this direction in a page cursor. */
        byte cursorCode() {
            return (byte) (this == ASC ? 'u' : 'd');
        }
    }

    /**
     * A group's position in the sort order.
     *
     * @param value a number that increases with the sort field's value
     */
    public record SortKey(long value, GroupingKey key) {}

    SortKey sortKeyOf(Group group) {
        long value = switch (sort) {
            case KEY -> 0;
            case AGE -> -group.pushTimeNanos();
            case SIZE -> group.families().metricBytes();
            case LAST_FAILURE -> group.failure().timeNanos();
        };
        return new SortKey(value, group.key());
    }

    Comparator<SortKey> comparator() {
        if (sort == Sort.KEY) {
            Comparator<SortKey> byKey = Comparator.comparing(SortKey::key);
            return direction == Direction.ASC ? byKey : byKey.reversed();
        }
        Comparator<SortKey> byValue = Comparator.comparingLong(SortKey::value);
        return (direction == Direction.ASC ? byValue : byValue.reversed()).thenComparing(SortKey::key);
    }
}
