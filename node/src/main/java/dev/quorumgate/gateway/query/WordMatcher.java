package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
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
            if (!isIn(word, labels) && !isInFamilies(word, group)) {
                return false;
            }
        }
        return true;
    }

    boolean matches(GroupingKey key) {
        return words.stream().allMatch(word -> isIn(word, key.labels()));
    }

    private static boolean isIn(String word, List<Label> labels) {
        for (Label label : labels) {
            if (isIn(word, label.value())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInFamilies(String word, Group group) {
        List<String> names = group.familyNames();
        for (String name : names) {
            if (isIn(word, name)) {
                return true;
            }
        }
        MetricCursor metric = new MetricCursor();
        for (String name : names) {
            for (metric.restart(group.metrics(name)); metric.nextMetric(); ) {
                while (metric.nextLabel()) {
                    if (isIn(word, metric.bytes(), metric.labelValueStart(), metric.labelValueEnd())) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Returns whether the word occurs in a UTF-8 byte range. Decodes the bytes only if they are not ASCII. */
    private static boolean isIn(String word, byte[] bytes, int from, int to) {
        for (int start = from; start < to; start++) {
            if (bytes[start] < 0) {
                return isIn(word, new String(bytes, from, to - from, StandardCharsets.UTF_8));
            }
            int same = 0;
            while (same < word.length() && start + same < to && lower(bytes[start + same]) == word.charAt(same)) {
                same++;
            }
            if (same == word.length()) {
                return true;
            }
        }
        return false;
    }

    private static int lower(byte ascii) {
        return ascii >= 'A' && ascii <= 'Z' ? ascii + ('a' - 'A') : ascii;
    }

    private static boolean isIn(String word, String text) {
        return text.toLowerCase(Locale.ROOT).contains(word);
    }
}
