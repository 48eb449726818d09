package dev.quorumgate.gateway.query;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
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
    private static final Pattern BARE = Pattern.compile("[\\w.:/-]+");

    public static SearchQuery of(Parameters parameters) throws InvalidParameterException {
        return of(parameters.one(PARAMETER).orElse(""));
    }

    /** Parses a search. Only values and words that contain spaces, commas or braces need quotes. */
    public static SearchQuery of(String text) throws InvalidParameterException {
        SearchQuery search;
        try {
            SelectorParser.Terms terms = SelectorParser.search(text);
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
    public static String term(Label label) {
        return labelName(label.name()) + "="
                + (BARE.matcher(label.value()).matches() ? label.value() : quoted(label.value()));
    }

    /** Returns a label name, quoted if PromQL and the search syntax require it. */
    public static String labelName(String name) {
        return NameRules.LEGACY.allowsLabel(name) ? name : quoted(name);
    }

    /** Quotes and escapes a string as a PromQL string literal. */
    public static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                        .replace("\0", "\\x00")
                + '"';
    }

    public boolean isEmpty() {
        return equals(ALL);
    }

    /** Returns a mutable list of the matching groups, sorted by grouping key. */
    public List<Group> groups(StateView view) throws SelectorTooExpensiveException {
        String job = selector.onlyJob().orElse("");
        List<Group> found = new ArrayList<>();
        if (job.isEmpty()) {
            view.byKey().forEachEntry((key, group) -> found.add(group));
        } else {
            found.addAll(view.byKey()
                    .valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job)));
        }
        SelectorExecutor.retain(found, selector);
        WordMatcher matcher = new WordMatcher(words);
        found.removeIf(group -> !matcher.matches(group));
        return found;
    }

    /** Returns whether deleting the result of {@link #groups} needs the permission to delete everything. */
    public boolean amountsToWipe(List<Group> found, StateView view) {
        return selector.choosesAnyJob()
                && (words.isEmpty()
                        || (found.size() == view.byKey().size()
                                && found.stream()
                                                .map(group -> group.key().job())
                                                .distinct()
                                                .count()
                                        > 1));
    }

    /** Returns the refused pushes whose grouping keys match this search. */
    public List<RefusedPush> refusedPushes(List<RefusedPush> pushes) throws SelectorTooExpensiveException {
        Selection selection = new Selection(selector, Selection.STEPS_MAX);
        WordMatcher matcher = new WordMatcher(words);
        List<RefusedPush> found = new ArrayList<>();
        for (RefusedPush push : pushes) {
            GroupingKey key = push.key().orElse(null);
            if (key == null ? isEmpty() : selection.chooses(key) && matcher.matches(key)) {
                found.add(push);
            }
        }
        return found;
    }
}
