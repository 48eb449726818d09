package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.GroupOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The search, filter and sort order that the user selected for the group list. Also builds the URLs that change the
 * selection.
 *
 * @param search the search text as the user typed it
 */
public record GroupFilter(String search, boolean isFailingOnly, GroupOrder order) {
    private static final GroupOrder NEWEST_FIRST = new GroupOrder(GroupOrder.Sort.AGE, GroupOrder.Direction.ASC);

    /** A sortable column of the group list. */
    public record Column(
            String title, GroupOrder.Sort sort, GroupOrder.Direction defaultDirection, boolean isNumeric) {}

    public static final List<Column> SORTED_COLUMNS = List.of(
            new Column("Group", GroupOrder.Sort.KEY, GroupOrder.Direction.ASC, false),
            new Column("Last push", GroupOrder.Sort.AGE, GroupOrder.Direction.ASC, false),
            new Column("Storage", GroupOrder.Sort.SIZE, GroupOrder.Direction.DESC, true));

    public boolean isUnfiltered() {
        return search.isEmpty() && !isFailingOnly;
    }

    public boolean isSortedBy(Column column) {
        return order.sort() == column.sort;
    }

    /**
     * Returns a column's {@code aria-sort} attribute for screen readers. The age column shows push times, so ascending
     * age is reported as descending.
     */
    public String ariaSort(Column column) {
        if (!isSortedBy(column)) {
            return "none";
        }
        boolean ascending = (order.direction() == GroupOrder.Direction.ASC) != (column.sort == GroupOrder.Sort.AGE);
        return ascending ? "ascending" : "descending";
    }

    /**
     * Returns the URL that sorts the list by a column, or reverses the order if the list is already sorted by that
     * column.
     */
    public String sortUrl(Column column) {
        GroupOrder.Direction direction = !isSortedBy(column)
                ? column.defaultDirection
                : order.direction() == GroupOrder.Direction.ASC ? GroupOrder.Direction.DESC : GroupOrder.Direction.ASC;
        return new GroupFilter(search, isFailingOnly, new GroupOrder(column.sort, direction)).pageUrl(Optional.empty());
    }

    public String failingOnlyUrl() {
        return new GroupFilter(search, true, order).pageUrl(Optional.empty());
    }

    public String pageUrl(Optional<String> cursor) {
        List<String> parameters = new ArrayList<>(List.of("q", search));
        preservedParameters().forEach((name, value) -> parameters.addAll(List.of(name, value)));
        parameters.addAll(List.of("cursor", cursor.orElse("")));
        return Links.buildUrl("groups", parameters.toArray(String[]::new));
    }

    /** Returns the filter and sort parameters that are preserved when the user submits a new search. */
    public Map<String, String> preservedParameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (isFailingOnly) {
            parameters.put("failing", "true");
        }
        if (!order.equals(NEWEST_FIRST)) {
            parameters.put("sort", order.sort().name().toLowerCase(Locale.ROOT));
            parameters.put("order", order.direction().name().toLowerCase(Locale.ROOT));
        }
        return parameters;
    }
}
