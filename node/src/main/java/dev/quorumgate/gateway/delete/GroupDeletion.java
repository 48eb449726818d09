package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.OptionalLong;

/**
 * A request to delete the groups that match a search.
 *
 * @param expectedCount if present, the number of groups that must match for anything to be deleted
 * @param allowsAnyJob true if the client has confirmed that the matchers may select groups of any job
 */
public record GroupDeletion(SearchQuery search, OptionalLong expectedCount, boolean allowsAnyJob) {
    public static final String EXPECTED_COUNT = "expected_count";
    public static final String ALL = "all";

    boolean isTextSearch() {
        return !search.words().isEmpty();
    }

    /**
     * Returns the groups that match the search. A search with only label matchers gets the same work limit as in the
     * state machine.
     */
    List<Group> findMatchingGroups(StateView view) {
        try {
            return isTextSearch()
                    ? search.findGroups(view)
                    : Selection.forCommand(search.selector()).selectFrom(view.byKey());
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalidParameter(SelectorParser.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Builds the delete command. A text search is replicated as the list of matching keys, so that text search
     * semantics do not become part of the Raft log format.
     */
    Command toCommand(StateView view, List<Group> matches) {
        return isTextSearch()
                ? new Command.DeleteGroups(matches.stream().map(Group::key).toList())
                : Command.DeleteMatching.asOfSequence(view.position().sequence(), search.selector(), expectedCount);
    }
}
