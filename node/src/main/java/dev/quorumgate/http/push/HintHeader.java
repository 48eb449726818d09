package dev.quorumgate.http.push;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.Hint;
import io.javalin.http.Context;
import java.util.List;
import java.util.Optional;

/**
 * Sets the {@code Quorumgate-Hint} response header, which warns about probable usage errors. A header does not affect
 * existing clients, which rely only on the status and body.
 */
public final class HintHeader {
    static final String NAME = "Quorumgate-Hint";

    private static final int EXCERPT_LENGTH_MAX = 200;

    private HintHeader() {}

    static void add(Context ctx, GroupingKey key, Optional<Hint> hint) {
        hint.ifPresent(value -> ctx.header(NAME, formatHint(key, value)));
    }

    /**
     * Sets the header to the first warning only, because proxies limit the header size. The job page shows all
     * warnings.
     */
    public static void add(Context ctx, List<Warning> warnings) {
        if (!warnings.isEmpty()) {
            Warning first = warnings.get(0);
            ctx.header(NAME, new Warning(first.kind(), sanitizeForHeader(first.subject())).formatMessage());
        }
    }

    private static String formatHint(GroupingKey key, Hint hint) {
        if (hint instanceof Hint.NoSuchGroup noSuchGroup) {
            return "no group " + sanitizeForHeader(key.toString()) + "; " + formatGroupCount(noSuchGroup.groupsOfJob())
                    + " job=\"" + sanitizeForHeader(key.job()) + "\"";
        }
        if (hint instanceof Hint.NotRestorable) {
            return "the group cannot be restored, because the trash has no space for it";
        }
        if (hint instanceof Hint.Repeated) {
            return Hint.Repeated.SENTENCE;
        }
        if (hint instanceof Hint.MetricNotice treatment) {
            return sanitizeForHeader(treatment.message());
        }
        // The other hints concern imports, which do not use HTTP.
        String otherHost = ((Hint.AlternatingSources) hint).otherHost();
        return (otherHost.isEmpty() ? "another host" : "host " + sanitizeForHeader(otherHost))
                + " and this host keep replacing the same group, so the metrics of one of them "
                + "are always lost; give each its own grouping label, such as instance";
    }

    private static String formatGroupCount(int count) {
        if (count == Hint.NoSuchGroup.GROUPS_OF_JOB_MAX) {
            return count + " groups or more have";
        }
        return count == 0 ? "no group has" : count == 1 ? "1 group has" : count + " groups have";
    }

    /**
     * Truncates a string and replaces everything but printable ASCII with {@code ?}, because a label value can have any
     * length and content.
     */
    private static String sanitizeForHeader(String text) {
        StringBuilder sanitized = new StringBuilder();
        text.codePoints()
                .limit(EXCERPT_LENGTH_MAX)
                .forEach(c -> sanitized.append(c >= ' ' && c <= '~' ? (char) c : '?'));
        return text.codePointCount(0, text.length()) > EXCERPT_LENGTH_MAX
                ? sanitized.append("...").toString()
                : sanitized.toString();
    }
}
