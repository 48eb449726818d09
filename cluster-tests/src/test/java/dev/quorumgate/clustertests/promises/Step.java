package dev.quorumgate.clustertests.promises;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** One action, the answers of both builds, and their pushed series afterwards. */
record Step(Action action, Outcome older, Outcome current, Set<String> olderSeries, Set<String> currentSeries) {
    /** Whether both builds hold the same data, so that further actions can be compared. */
    boolean leavesBothAlike() {
        return older.endsLike(current) && olderSeries.equals(currentSeries);
    }

    boolean breaksPromise() {
        return older.endsLike(current)
                ? !missingFields().isEmpty() || (older.isPromised() && !leavesBothAlike())
                : older.isPromised();
    }

    List<String> missingFields() {
        return without(older.fields(), current.fields());
    }

    /** The lines that only one of the builds has. */
    Stream<String> changedSeries() {
        return Stream.concat(
                without(olderSeries, currentSeries).stream(), without(currentSeries, olderSeries).stream());
    }

    static List<String> without(Set<String> all, Set<String> others) {
        return all.stream().filter(each -> !others.contains(each)).toList();
    }

    @Override
    public String toString() {
        String responses = action + "\n  older:   " + older + "\n  current: " + current;
        return !older.endsLike(current)
                ? responses
                : responses
                        + "\n  missing fields: " + missingFields()
                        + "\n  only older:   " + without(olderSeries, currentSeries)
                        + "\n  only current: " + without(currentSeries, olderSeries);
    }
}
