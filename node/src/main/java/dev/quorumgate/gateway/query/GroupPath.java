package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;

/** Formats a grouping key as the URL path that follows {@code /metrics} in the push API, or {@code /api/v2/groups}. */
public final class GroupPath {
    private static final String UNRESERVED = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~";

    /** The prefix of an escaped UTF-8 label name. */
    private static final String ESCAPED_PREFIX = "U__";

    /** The first code point that has too many hex digits for an escaped label name. */
    private static final int FIRST_UNESCAPED = 0x100000;

    private final StringBuilder path = new StringBuilder();

    private GroupPath() {}

    /**
     * Returns a path such as {@code /job/x/zone/eu}. Values are percent-encoded, or base64-encoded if a path segment
     * cannot contain them.
     *
     * @param rules the name rules with which the path will be parsed
     * @return the path, or empty if the group was pushed with UTF-8 label names, which are now disabled
     */
    public static Optional<String> of(GroupingKey key, NameRules rules) {
        return of(key, rules, any -> Optional.empty());
    }

    /** Returns a group's path with some label values replaced by placeholders, which are not encoded. */
    public static Optional<String> of(GroupingKey key, NameRules rules, Function<Label, Optional<String>> placeholder) {
        GroupPath path = new GroupPath();
        path.appendLabel(GroupingKey.JOB, key.job());
        for (Label label : key.labels()) {
            if (!rules.isValidLabelName(label.name())) {
                return Optional.empty();
            }
            if (!label.name().equals(GroupingKey.JOB)) {
                String name = escapeLabelName(label.name(), rules);
                placeholder
                        .apply(label)
                        .ifPresentOrElse(
                                text -> path.path
                                        .append('/')
                                        .append(name)
                                        .append('/')
                                        .append(text),
                                () -> path.appendLabel(name, label.value()));
            }
        }
        return Optional.of(path.path.toString());
    }

    private void appendLabel(String name, String value) {
        path.append('/').append(name);
        if (value.isEmpty()) {
            path.append("@base64/=");
        } else if (value.indexOf('/') >= 0 || value.indexOf('\0') >= 0 || value.equals(".") || value.equals("..")) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            path.append("@base64/")
                    .append(Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
        } else {
            path.append('/');
            path.append(percentEncode(value));
        }
    }

    private static String percentEncode(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (UNRESERVED.indexOf(b) >= 0) {
                encoded.append((char) b);
            } else {
                encoded.append(String.format("%%%02X", b));
            }
        }
        return encoded.toString();
    }

    /**
     * Applies the Pushgateway's escaping to a label name with characters other than ASCII letters, digits and
     * underscores. With UTF-8 names enabled, also escapes names that already look escaped.
     */
    private static String escapeLabelName(String name, NameRules rules) {
        boolean isLegacyName = NameRules.LEGACY.isValidLabelName(name);
        if (isLegacyName && !(rules == NameRules.UTF8 && name.startsWith(ESCAPED_PREFIX))) {
            return name;
        }
        StringBuilder escaped = new StringBuilder(ESCAPED_PREFIX);
        name.codePoints().forEach(c -> {
            String character = Character.toString(c);
            if (c == '_') {
                escaped.append("__");
            } else if (NameRules.LEGACY.isValidLabelName("x" + character)) {
                escaped.append(character);
            } else if (c >= FIRST_UNESCAPED) {
                escaped.append(percentEncode(character)); // cannot be escaped, so is written literally
            } else {
                escaped.append('_').append(Integer.toHexString(c)).append('_');
            }
        });
        return escaped.toString();
    }
}
