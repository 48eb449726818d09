package dev.quorumgate.gateway.query;

import dev.quorumgate.cluster.model.OutdatedLogin;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.PromQl;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A user's search, such as {@code backup instance=web-17}. A group must match all terms.
 *
 * @param selector the matchers on grouping labels
 * @param words lowercase words, each of which must occur in a metric name or label value of the group
 */
public record SearchQuery(GroupSelector selector, List<String> words) {
    public static final String PARAMETER = "search";
    public static final SearchQuery ALL = new SearchQuery(GroupSelector.ALL, List.of());

    private static final int WORDS_MAX = 10;
    private static final int WORD_LENGTH_MAX = 200;
    private static final Pattern UNQUOTED_VALUE = Pattern.compile("[\\w.:/-]+");

    public static SearchQuery of(Parameters parameters) throws InvalidParameterException {
        return of(parameters.singleValue(PARAMETER).orElse(""));
    }

    /** Parses a search. Only values and words that contain spaces, commas or braces need quotes. */
    public static SearchQuery of(String text) throws InvalidParameterException {
        SearchQuery search;
        try {
            SelectorParser.SearchTerms terms = SelectorParser.parseSearch(text);
            search = new SearchQuery(terms.selector(), terms.words());
        } catch (InvalidParameterException e) {
            throw new InvalidParameterException(PARAMETER, String.valueOf(e.getMessage()));
        }
        if (search.words.size() > WORDS_MAX
                || search.words.stream().anyMatch(word -> word.length() > WORD_LENGTH_MAX)) {
            throw new InvalidParameterException(
                    PARAMETER,
                    "a search is limited to " + WORDS_MAX + " words of " + WORD_LENGTH_MAX + " characters each");
        }
        return search;
    }

    /** Returns the search term that matches a label, such as {@code instance=web-17}. */
    public static String formatTerm(Label label) {
        return PromQl.formatLabelName(label.name()) + "="
                + (UNQUOTED_VALUE.matcher(label.value()).matches() ? label.value() : PromQl.quote(label.value()));
    }

    public boolean isEmpty() {
        return equals(ALL);
    }

    /** Returns a mutable list of the matching groups, sorted by grouping key. */
    public List<Group> findGroups(StateView view) throws SelectorTooExpensiveException {
        String job = selector.exactJobName().orElse("");
        List<Group> matches = new ArrayList<>();
        if (job.isEmpty()) {
            view.byKey().forEachEntry((key, group) -> matches.add(group));
        } else {
            matches.addAll(view.byKey()
                    .valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job)));
        }
        SelectorExecutor.retainMatching(matches, selector);
        WordMatcher matcher = new WordMatcher(words);
        matches.removeIf(group -> !matcher.matches(group));
        return matches;
    }

    /** Returns whether deleting the result of {@link #findGroups} needs the permission to delete everything. */
    public boolean requiresWipePermission(List<Group> matches, StateView view) {
        return selector.matchesAnyJob()
                && (words.isEmpty()
                        || (matches.size() == view.byKey().size()
                                && matches.stream()
                                                .map(group -> group.key().job())
                                                .distinct()
                                                .count()
                                        > 1));
    }

    /** Returns the logins that match this search. Words match the job and the user. */
    public List<OutdatedLogin> filterLogins(List<OutdatedLogin> logins) throws SelectorTooExpensiveException {
        Selection selection = Selection.forRead(selector);
        WordMatcher matcher = new WordMatcher(words);
        List<OutdatedLogin> matches = new ArrayList<>();
        for (OutdatedLogin login : logins) {
            if (selection.isSelected(login.key().map(GroupingKey::labels).orElse(List.of()))
                    && matcher.matches(login.id())) {
                matches.add(login);
            }
        }
        return matches;
    }

    /**
     * Returns the refused pushes that match this search. Words also match what a list shows beside the grouping key:
     * the client's address, the node, and the request if the key is incomplete.
     */
    public List<RefusedPush> filterRefusedPushes(List<RefusedPush> pushes) throws SelectorTooExpensiveException {
        Selection selection = Selection.forRead(selector);
        WordMatcher matcher = new WordMatcher(words);
        List<RefusedPush> matches = new ArrayList<>();
        for (RefusedPush push : pushes) {
            List<Label> labels = push.key().map(GroupingKey::labels).orElse(List.of());
            List<String> texts =
                    new ArrayList<>(List.of(push.source(), push.node(), push.hasCompleteKey() ? "" : push.request()));
            labels.forEach(label -> texts.add(label.value()));
            if (selection.isSelected(labels) && matcher.matches(texts)) {
                matches.add(push);
            }
        }
        return matches;
    }
}
