package dev.quorumgate.config;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The origins of the web pages that may push: the value of {@code --web.cors.origin}.
 *
 * @param pattern must match the whole origin, as in Prometheus
 * @param literals the alternatives of the pattern as plain text
 */
public record AllowedOrigins(Pattern pattern, Set<String> literals) {
    private static final Pattern ENCLOSED = Pattern.compile("\\^?\\((?:\\?:)?([^()]*)\\)\\$?");
    private static final Pattern INNERMOST_GROUP = Pattern.compile("\\([^()]*\\)");

    /** A wildcard of the shell, a slash at the end, a list with commas, or a host without a scheme. */
    private static final Pattern ERROR =
            Pattern.compile("://\\*|/(\\||$)|,\\s*http|^[\\w-]+(\\\\?\\.[\\w-]+)+(:\\d+)?$");

    /** Reads the value of the flag.
     *
     * @throws PatternSyntaxException if the text is not a regular expression of RE2 */
    public static AllowedOrigins parse(String text) {
        return new AllowedOrigins(Pattern.compile(text), literals(text));
    }

    public boolean allows(String origin) {
        return pattern.matches(origin);
    }

    /**
     * Whether the operator has written out this very origin, which a wildcard does not do. Any site can give its page the origin
     * {@code null}, so that one never counts.
     */
    public boolean names(String origin) {
        return literals.contains(origin) && !origin.equals("null") && allows(origin);
    }

    /** Whether a valid pattern is written in a way that probably does not match the origins that its author means. */
    static boolean looksMistaken(String text) {
        return ERROR.matcher(text).find();
    }

    private static Set<String> literals(String text) {
        String alternatives = ENCLOSED.matches(text) ? ENCLOSED.matcher(text).replaceFirst("$1") : text;
        // An alternative within a group is only a part of an origin.
        while (INNERMOST_GROUP.matcher(alternatives).find()) {
            alternatives = INNERMOST_GROUP.matcher(alternatives).replaceAll("*");
        }
        return Arrays.stream(alternatives.split("\\|", -1))
                .map(each -> each.replaceAll("^\\^|\\$$|\\\\(?=\\W)", ""))
                .collect(Collectors.toUnmodifiableSet());
    }
}
