package dev.quorumgate.clustertests.promises;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of running one action on the older and the current build: both responses, and both builds' pushed series
 * afterwards.
 */
record Step(Action action, Outcome older, Outcome current, Set<String> olderSeries, Set<String> currentSeries) {
    /**
     * Returns true if both builds returned the same status and hold the same series, so that further actions can be
     * compared.
     */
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

    /** Returns the scrape lines that only one of the two builds has. */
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
