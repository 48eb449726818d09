package dev.quorumgate.clustertests.promises;

import java.util.List;
import java.util.Set;

/**
 * The result of running one action on the older and the current build: both responses, and both builds' pushed series
 * afterwards.
 *
 * @param hasComparableRuns false if the builds may have received a report of this sequence in different seconds. They
 *     group reports into runs by the second, so their runs may then have different optional fields.
 */
record ComparisonStep(
        Action action,
        Outcome older,
        Outcome current,
        Set<String> olderSeries,
        Set<String> currentSeries,
        boolean hasComparableRuns) {
    /**
     * Returns true if both builds returned the same status and hold the same series, so that further actions can be
     * compared.
     */
    boolean hasSameStatusAndSeries() {
        return older.hasSameStatus(current) && olderSeries.equals(currentSeries);
    }

    boolean breaksCompatibility() {
        return older.hasSameStatus(current)
                ? !missingFields().isEmpty() || (older.mustStayCompatible() && !hasSameStatusAndSeries())
                : older.mustStayCompatible();
    }

    List<String> missingFields() {
        return difference(older.fields(), current.fields()).stream()
                .filter(field -> hasComparableRuns || !field.contains(".runs[]."))
                .toList();
    }

    static List<String> difference(Set<String> values, Set<String> excluded) {
        return values.stream().filter(each -> !excluded.contains(each)).toList();
    }

    @Override
    public String toString() {
        String responses = action + "\n  older:   " + older + "\n  current: " + current;
        return !older.hasSameStatus(current)
                ? responses
                : responses
                        + "\n  missing fields: " + missingFields()
                        + "\n  only older:   " + difference(olderSeries, currentSeries)
                        + "\n  only current: " + difference(currentSeries, olderSeries);
    }
}
