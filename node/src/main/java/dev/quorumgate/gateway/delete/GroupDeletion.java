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
 * @param meansAnyJob true if the client has confirmed that the matchers may select groups of any job
 */
public record GroupDeletion(SearchQuery search, OptionalLong expectedCount, boolean meansAnyJob) {
    public static final String EXPECTED_COUNT = "expected_count";
    public static final String ALL = "all";

    boolean hasWords() {
        return !search.words().isEmpty();
    }

    /**
     * Returns the groups that match the search. A search with only label matchers gets the same work limit as in the
     * state machine.
     */
    List<Group> find(StateView view) {
        try {
            return hasWords()
                    ? search.groups(view)
                    : Selection.forCommand(search.selector()).from(view.byKey());
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalid(SelectorParser.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Builds the delete command. A text search is replicated as the list of matching keys, so that text search
     * semantics do not become part of the Raft log format.
     */
    Command command(StateView view, List<Group> found) {
        return hasWords()
                ? new Command.DeleteGroups(found.stream().map(Group::key).toList())
                : Command.DeleteMatching.seenAt(view.position().sequence(), search.selector(), expectedCount);
    }
}
