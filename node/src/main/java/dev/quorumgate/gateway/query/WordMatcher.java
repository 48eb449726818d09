package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.state.command.ReservedFamilies;
import dev.quorumgate.state.view.Group;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * Searches metric names and label values for words, ignoring case. Keeps no index, because an index of the values could
 * be as large as the groups.
 */
final class WordMatcher {
    private final List<String> words;

    /** Creates a matcher for the given lowercase words. */
    WordMatcher(List<String> words) {
        this.words = words;
    }

    /** Returns whether every search word occurs in a metric name or label value of the group. */
    boolean matches(Group group) {
        return matches(group, group.key().labels());
    }

    /** Returns whether every search word occurs in the group, using {@code labels} in place of its grouping labels. */
    boolean matches(Group group, List<Label> labels) {
        for (String word : words) {
            if (!occursIn(word, labels) && !occursInFamilies(word, group)) {
                return false;
            }
        }
        return true;
    }

    boolean matches(List<String> texts) {
        return words.stream().allMatch(word -> texts.stream().anyMatch(text -> occursIn(word, text)));
    }

    private static boolean occursIn(String word, List<Label> labels) {
        for (Label label : labels) {
            if (occursIn(word, label.value())) {
                return true;
            }
        }
        return false;
    }

    private static boolean occursInFamilies(String word, Group group) {
        List<String> names = group.familyNames();
        for (String name : names) {
            // Every job that pings has these gauges, so a plain word such as "run" must not find them.
            boolean isSearched = !ReservedFamilies.isSetByGateway(name) || word.indexOf('_') >= 0;
            if ((isSearched && occursIn(word, name)) || occursInSampleName(word, name, group)) {
                return true;
            }
        }
        MetricCursor metric = new MetricCursor();
        for (String name : names) {
            for (metric.reset(group.metrics(name)); metric.nextMetric(); ) {
                while (metric.nextLabel()) {
                    if (occursIn(word, metric.bytes(), metric.labelValueStart(), metric.labelValueEnd())) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /**
     * Returns whether the word occurs in a name that Prometheus shows for a histogram or summary, such as
     * {@code x_bucket}. The word must include the suffix's underscore. Otherwise, a search for {@code bucket} or
     * {@code count} would find, and offer to delete, every group with a histogram.
     */
    private static boolean occursInSampleName(String word, String familyName, Group group) {
        int underscore = word.lastIndexOf('_');
        if (underscore < 0 || !familyName.regionMatches(true, familyName.length() - underscore, word, 0, underscore)) {
            return false;
        }
        String suffix = word.substring(underscore); // may be incomplete, because pages search while the user types
        if ("_sum".startsWith(suffix) || "_count".startsWith(suffix)) {
            return group.metrics(familyName).type().hasSumAndCount();
        }
        return "_bucket".startsWith(suffix) && group.metrics(familyName).type().hasBuckets();
    }

    /** Returns whether the word occurs in a UTF-8 byte range. Decodes the bytes only if they are not ASCII. */
    private static boolean occursIn(String word, byte[] bytes, int from, int to) {
        for (int start = from; start < to; start++) {
            if (bytes[start] < 0) {
                return occursIn(word, new String(bytes, from, to - from, StandardCharsets.UTF_8));
            }
            int matched = 0;
            while (matched < word.length()
                    && start + matched < to
                    && toLowerAscii(bytes[start + matched]) == word.charAt(matched)) {
                matched++;
            }
            if (matched == word.length()) {
                return true;
            }
        }
        return false;
    }

    private static int toLowerAscii(byte ascii) {
        return ascii >= 'A' && ascii <= 'Z' ? ascii + ('a' - 'A') : ascii;
    }

    private static boolean occursIn(String word, String text) {
        return text.toLowerCase(Locale.ROOT).contains(word);
    }
}
