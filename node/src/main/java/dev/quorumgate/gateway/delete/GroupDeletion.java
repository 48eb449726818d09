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
 * A request to delete the groups that a search finds.
 *
 * @param expectedCount nothing is deleted if another number of groups matches
 * @param meansAnyJob whether the client has confirmed matchers that select groups of any job
 */
public record GroupDeletion(SearchQuery search, OptionalLong expectedCount, boolean meansAnyJob) {
    public static final String EXPECTED_COUNT = "expected_count";
    public static final String ALL = "all";

    boolean hasWords() {
        return !search.words().isEmpty();
    }

    /** Matchers alone get as many steps as the state machine will give them. */
    List<Group> find(StateView view) {
        try {
            return hasWords()
                    ? search.groups(view)
                    : Selection.forCommand(search.selector()).from(view.byKey());
        } catch (SelectorTooExpensiveException e) {
            throw RequestException.invalid(SelectorParser.PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    /** For a search with words, the log gets the keys, so that the meaning of words does not become a part of its format. */
    Command command(StateView view, List<Group> found) {
        return hasWords()
                ? new Command.DeleteGroups(found.stream().map(Group::key).toList())
                : Command.DeleteMatching.seenAt(view.position().sequence(), search.selector(), expectedCount);
    }
}
