package dev.quorumgate.config;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The origins that may push and read {@code /api/v1} from a browser, as configured by {@code --web.cors.origin}.
 *
 * @param pattern the regular expression, which must match the whole origin, as in Prometheus
 * @param literals the pattern's top-level alternatives, as unescaped strings
 */
public record AllowedOrigins(Pattern pattern, Set<String> literals) {
    private static final Pattern ENCLOSED = Pattern.compile("\\^?\\((?:\\?:)?([^()]*)\\)\\$?");
    private static final Pattern INNERMOST_GROUP = Pattern.compile("\\([^()]*\\)");

    /**
     * Matches common errors in an origin pattern: a shell wildcard, a trailing slash, a comma-separated list, or a host
     * without a scheme.
     */
    private static final Pattern COMMON_ERROR =
            Pattern.compile("://\\*|/(\\||$)|,\\s*http|^[\\w-]+(\\\\?\\.[\\w-]+)+(:\\d+)?$");

    /**
     * Parses the value of {@code --web.cors.origin}.
     *
     * @throws PatternSyntaxException if the value is not a valid RE2 regular expression
     */
    public static AllowedOrigins parse(String text) {
        return new AllowedOrigins(Pattern.compile(text), extractLiterals(text));
    }

    public boolean allows(String origin) {
        return pattern.matches(origin);
    }

    /**
     * Returns whether the pattern lists {@code origin} literally, rather than matching it through a wildcard. The
     * origin {@code null} never counts, because any site can give its pages that origin.
     */
    public boolean isExplicitlyAllowed(String origin) {
        return literals.contains(origin) && !origin.equals("null") && allows(origin);
    }

    /**
     * Returns whether a valid origin pattern contains a common error, and so probably does not match the intended
     * origins.
     */
    static boolean isSuspiciousPattern(String text) {
        return COMMON_ERROR.matcher(text).find();
    }

    private static Set<String> extractLiterals(String text) {
        String alternatives = ENCLOSED.matches(text) ? ENCLOSED.matcher(text).replaceFirst("$1") : text;
        // An alternative inside parentheses is only part of an origin.
        while (INNERMOST_GROUP.matcher(alternatives).find()) {
            alternatives = INNERMOST_GROUP.matcher(alternatives).replaceAll("*");
        }
        return Arrays.stream(alternatives.split("\\|", -1))
                .map(each -> each.replaceAll("^\\^|\\$$|\\\\(?=\\W)", ""))
                .collect(Collectors.toUnmodifiableSet());
    }
}
