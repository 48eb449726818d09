package dev.quorumgate.http.pages.view;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits the reason for a failure for display. A reason may contain an <em>excerpt</em>: a line of the rejected body,
 * and below it a line with a caret that points at the error.
 */
public final class ReasonText {
    private static final int SUMMARY_LENGTH_MAX = 300;

    private static final Pattern EXCERPT = Pattern.compile("(?md)^(.*\\n *\\^)$\\n?");
    private static final Pattern CARET_LINE = Pattern.compile("(?md)\\n *\\^$");

    /** Consecutive lines of a reason. An excerpt must not be wrapped, or its caret would point elsewhere. */
    public record Part(String text, boolean isExcerpt) {}

    private ReasonText() {}

    /** Returns the reason as one line of limited length, for a table row. */
    public static String summarize(String reason) {
        return DisplayFormat.truncate(
                CARET_LINE.matcher(reason).replaceAll("").replace("\n", "; "), SUMMARY_LENGTH_MAX);
    }

    /** Returns whether {@link #summarize} loses nothing. */
    public static boolean fitsOnOneLine(String reason) {
        return summarize(reason).equals(reason);
    }

    public static List<Part> split(String reason) {
        List<Part> parts = new ArrayList<>();
        int end = 0;
        for (Matcher excerpt = EXCERPT.matcher(reason); excerpt.find(); end = excerpt.end()) {
            parts.add(new Part(reason.substring(end, excerpt.start()), false));
            parts.add(new Part(excerpt.group(1), true));
        }
        parts.add(new Part(reason.substring(end), false));
        return parts;
    }
}
