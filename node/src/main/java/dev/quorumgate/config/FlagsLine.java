package dev.quorumgate.config;

import com.google.common.base.CharMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a line of a flags file into arguments, so that a second flag is never taken for part of a value. Unlike in a
 * shell, a value may contain spaces and backslashes without quotes.
 */
final class FlagsLine {
    /**
     * Matches the start of the next argument on a line, including a misspelled flag so that it gets reported. Every
     * valid flag has a dot in its name.
     */
    private static final String NEXT_ARGUMENT = "[\"']?--[a-zA-Z][\\w-]*[.=]|\\p{Pd}[a-z]+\\.[\\w.-]+[=\\h]|@/";

    /**
     * Matches the start of a comment. A {@code #} before a digit is not a comment, as in the path {@code /mnt/disk #2}.
     */
    private static final String COMMENT = "#(?!\\d)";

    private static final Pattern VALUE_END = Pattern.compile("\\h(?=" + NEXT_ARGUMENT + "|" + COMMENT + ")");
    private static final Pattern NAME = Pattern.compile("(--[\\w.-]++)(?:\\h*+=\\h*+|\\h++(?!--))");
    private static final Pattern QUOTED = Pattern.compile("(?:" + NAME + "|(?=.--))([\"'])(.*?)\\2(?![^\\h\\\\])");
    private static final Pattern UNCLOSED_QUOTE = Pattern.compile("--[\\w.-]+=(\"[^\"]*|'[^']*)");
    private static final Pattern EMBEDDED_FLAG_OR_COMMENT = Pattern.compile("\\h(?:[#@]|\\p{Pd}{1,2}[a-zA-Z])");

    /** Lines pasted from a shell script end with a continuation backslash. */
    private static final CharMatcher SPACE_OR_BACKSLASH =
            CharMatcher.whitespace().or(CharMatcher.is('\\'));

    private FlagsLine() {}

    static List<String> split(String line) {
        List<String> arguments = new ArrayList<>();
        Matcher quoted = QUOTED.matcher(line);
        Matcher valueEnd = VALUE_END.matcher(line);
        int offset = 0;
        while (offset < line.length() && line.charAt(offset) != '#') {
            if (SPACE_OR_BACKSLASH.matches(line.charAt(offset))) {
                offset++;
            } else if (quoted.region(offset, line.length()).lookingAt()) {
                arguments.add(quoted.group(1) == null ? quoted.group(3) : quoted.group(1) + "=" + quoted.group(3));
                offset = quoted.end();
            } else {
                int end = valueEnd.find(offset) ? valueEnd.start() : line.length();
                arguments.add(parseUnquotedArgument(line.substring(offset, end)));
                offset = end + 1;
            }
        }
        return arguments;
    }

    /** Returns whether a flag value appears to include a comment or another flag. */
    static boolean hasEmbeddedFlagOrComment(String value) {
        return EMBEDDED_FLAG_OR_COMMENT.matcher(value).find();
    }

    static boolean hasUnclosedQuote(String argument) {
        return UNCLOSED_QUOTE.matcher(argument).matches();
    }

    private static String parseUnquotedArgument(String text) {
        String argument = SPACE_OR_BACKSLASH.trimTrailingFrom(text);
        Matcher name = NAME.matcher(argument);
        return name.lookingAt() ? name.group(1) + "=" + argument.substring(name.end()) : argument;
    }
}
