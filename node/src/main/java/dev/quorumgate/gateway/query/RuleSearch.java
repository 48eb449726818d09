package dev.quorumgate.gateway.query;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.SelectorIndex;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A search of the rules page. Each word must occur in a row's text, or select groups that the row applies to: as the
 * name of a job, or as label matchers.
 */
public final class RuleSearch {
    private static final int WORDS_MAX = 10;
    private static final Pattern JOB_PREFIX = Pattern.compile("^job=(?=.)");
    private static final Pattern OPERATOR = Pattern.compile("=|!~");
    private static final CharMatcher PUNCTUATION = CharMatcher.anyOf("{}\"'");

    /** Bounds the time that the patterns take for a word. */
    private static final int JOB_LENGTH_MAX = 200;

    /**
     * One word of the search.
     *
     * @param job the word as a job's key, unless the reader may not see that job
     * @param rules the positions of the rules for the groups that the word selects
     * @param grants the same for the access entries
     */
    private record Word(String text, Optional<GroupingKey> job, BitSet rules, BitSet grants) {}

    private final Rules rules;
    private final List<Word> words = new ArrayList<>();

    /** Parses a search. The view must have only the groups that the reader may see. */
    public RuleSearch(String search, StateView view, Permissions permissions)
            throws InvalidParameterException, SelectorTooExpensiveException {
        this.rules = view.rules().document();
        List<String> texts =
                Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().splitToList(removePunctuation(search));
        if (texts.size() > WORDS_MAX) {
            throw new InvalidParameterException("q", "a search can have at most " + WORDS_MAX + " words");
        }
        // The search must not reveal whether a shared rule applies to another team's job.
        Predicate<GroupingKey> isVisible =
                key -> rules.checkKeyLength(key).isEmpty() && permissions.isAllowed(Permission.SCRAPE, key);
        Word matchers = select("", Optional.empty(), findSelectedKeys(search, view, isVisible));
        for (String text : texts) {
            Optional<GroupingKey> job = Optional.of(JOB_PREFIX.matcher(text).replaceFirst(""))
                    .filter(name -> name.length() <= JOB_LENGTH_MAX)
                    .map(GroupingKey::ofJob);
            Optional<GroupingKey> visibleJob = job.filter(isVisible);
            boolean isMatcher = !(matchers.rules.isEmpty() && matchers.grants.isEmpty())
                    && OPERATOR.matcher(text).find();
            words.add(
                    isMatcher
                            ? new Word(text, visibleJob, matchers.rules, matchers.grants)
                            : select(
                                    text,
                                    visibleJob,
                                    job.map(key -> findKeysOfJob(key, view)).orElse(List.of())));
        }
    }

    private static List<GroupingKey> findKeysOfJob(GroupingKey job, StateView view) {
        return view.byKey().valuesFrom(job, key -> key.job().equals(job.job())).stream()
                .map(Group::key)
                .toList();
    }

    /** Returns the stored groups that the search's matchers select, and the group that they spell out. */
    private List<GroupingKey> findSelectedKeys(String search, StateView view, Predicate<GroupingKey> isVisible)
            throws SelectorTooExpensiveException {
        GroupSelector selector;
        try {
            selector = SelectorParser.parseSearch(search).selector();
        } catch (InvalidParameterException e) {
            return List.of(); // half a matcher is still text
        }
        if (selector.matchers().isEmpty()) {
            return List.of();
        }
        // A term such as grace=1h names a setting, not a grouping label.
        Set<String> labels = rules.selectors()
                .flatMap(each -> each.matchers().stream())
                .map(LabelMatcher::name)
                .collect(Collectors.toSet());
        boolean isKey = selector.matchers().stream().allMatch(matcher -> labels.contains(matcher.name()));
        return Stream.concat(
                        new SearchQuery(selector, List.of())
                                .findGroups(view).stream().map(Group::key),
                        selector
                                .exactJobName()
                                .filter(any -> isKey)
                                .map(any -> selector.commonKey())
                                .filter(isVisible)
                                .stream())
                .toList();
    }

    private Word select(String text, Optional<GroupingKey> job, List<GroupingKey> keys) {
        Word word = new Word(text, job, new BitSet(), new BitSet());
        if (!keys.isEmpty()) {
            SelectorIndex grants = new SelectorIndex(
                    rules.access().stream().map(Grant::selector).toList());
            for (GroupingKey key : keys) {
                IntStream.of(rules.index().findMatches(key)).forEach(word.rules::set);
                IntStream.of(grants.findMatches(key)).forEach(word.grants::set);
            }
        }
        return word;
    }

    public boolean isEmpty() {
        return words.isEmpty();
    }

    public boolean findsRule(int position, String rowText) {
        return finds(rowText, rules.list().get(position).selector(), word -> word.rules.get(position));
    }

    public boolean findsGrant(int position, String rowText) {
        return finds(rowText, rules.access().get(position).selector(), word -> word.grants.get(position));
    }

    private boolean finds(String rowText, GroupSelector selector, Predicate<Word> selectsRow) {
        String plainText = removePunctuation(rowText).toLowerCase(Locale.ROOT);
        return words.stream()
                .allMatch(word -> plainText.contains(word.text.toLowerCase(Locale.ROOT))
                        || selectsRow.test(word)
                        || word.job.filter(job -> isForJob(selector, job)).isPresent());
    }

    /** Covers a job without groups. A selector of any job does not count, because every word would find it. */
    private static boolean isForJob(GroupSelector selector, GroupingKey job) {
        return selector.matches(job) && !selector.matchesAnyJob();
    }

    /** Lets a search find a label as a selector, the job list or YAML would write it. */
    private static String removePunctuation(String text) {
        return PUNCTUATION.removeFrom(text).replace(": ", "=");
    }
}
