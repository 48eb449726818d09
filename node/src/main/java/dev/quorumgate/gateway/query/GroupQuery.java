package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The filters, sort order and page of a group list request.
 *
 * @param selector selects groups by their grouping labels
 * @param substring a lowercase substring that a grouping label value must contain, or empty for no filter
 * @param search a search that the groups must also match
 * @param limit the maximum number of groups per page
 * @param cursor the position after which the page starts, or empty for the first page
 */
public record GroupQuery(
        GroupSelector selector,
        String substring,
        SearchQuery search,
        GroupOrder order,
        int limit,
        Optional<GroupOrder.SortKey> cursor) {
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;
    private static final int TEXT_LENGTH_MAX = 200;

    /** The parameters that {@link #of} reads. */
    private static final String[] PARAMETER_NAMES = {
        SelectorParser.PARAMETER, "q", "sort", "order", "limit", "cursor", SearchQuery.PARAMETER
    };

    public static String[] parameterNames() {
        return PARAMETER_NAMES.clone();
    }

    /** Parses a group query from URL query parameters. */
    public static GroupQuery of(Parameters parameters) throws InvalidParameterException {
        String substring = parameters.singleValue("q").orElse("");
        if (substring.length() > TEXT_LENGTH_MAX) {
            throw new InvalidParameterException(
                    "q", "q: " + substring.length() + " characters; at most " + TEXT_LENGTH_MAX + " are allowed");
        }
        GroupOrder.Sort sort =
                parameters.enumValue("sort", GroupOrder.Sort.class).orElse(GroupOrder.Sort.KEY);
        GroupOrder order = new GroupOrder(
                sort, parameters.enumValue("order", GroupOrder.Direction.class).orElse(sort.defaultDirection()));
        Optional<String> cursor = parameters.singleValue("cursor");
        return new GroupQuery(
                SelectorParser.parseGroupSelector(parameters.allValues(SelectorParser.PARAMETER)),
                substring.toLowerCase(Locale.ROOT),
                SearchQuery.of(parameters),
                order,
                (int) parameters.longValue("limit", 1, LIMIT_MAX).orElse(LIMIT_DEFAULT),
                cursor.isPresent() ? Optional.of(PageCursors.parse(cursor.get(), order)) : Optional.empty());
    }

    /**
     * Creates a query for the first groups that match a selector.
     *
     * @param sort the value of the {@code sort} parameter, or empty to sort by grouping key
     */
    public static GroupQuery of(GroupSelector selector, String sort, int limit) throws InvalidParameterException {
        Parameters parameters = Parameters.of(sort.isEmpty() ? Map.of() : Map.of("sort", List.of(sort)), "sort");
        GroupOrder.Sort sortField =
                parameters.enumValue("sort", GroupOrder.Sort.class).orElse(GroupOrder.Sort.KEY);
        return new GroupQuery(
                selector,
                "",
                SearchQuery.ALL,
                new GroupOrder(sortField, sortField.defaultDirection()),
                limit,
                Optional.empty());
    }

    /** Returns this query for the page at the given cursor. */
    public GroupQuery withCursor(Optional<String> newCursor) throws InvalidParameterException {
        return new GroupQuery(
                selector,
                substring,
                search,
                order,
                limit,
                newCursor.isPresent() ? Optional.of(PageCursors.parse(newCursor.get(), order)) : Optional.empty());
    }

    /** Returns the matching groups on all pages, sorted by grouping key. */
    public List<Group> findGroups(StateView view) throws SelectorTooExpensiveException {
        List<Group> matching = search.findGroups(view);
        SelectorExecutor.retainMatching(matching, selector);
        matching.removeIf(group -> !substring.isEmpty() && !containsSubstring(group.key()));
        return matching;
    }

    private boolean containsSubstring(GroupingKey key) {
        for (Label label : key.labels()) {
            if (label.value().toLowerCase(Locale.ROOT).contains(substring)) {
                return true;
            }
        }
        return false;
    }
}
