package dev.quorumgate.http.push;

import dev.quorumgate.gateway.checks.ResultWords;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The parameters that carry a result in Uptime Kuma, Sentry, Cronitor or Dead Man's Snitch, or that users are likely to
 * try. All take the {@link ResultWords}. They differ only in what a number means.
 */
enum ResultParameter {
    EXIT_CODE("rc", "exit", "exitcode", "exitstatus", "returncode"),
    /** A number is an HTTP status or a Unix exit code. */
    STATUS("s", "status", "statuscode"),
    /** A number other than 0 is the client's own data, and so is a rare signal name, such as ILL or IO. */
    STATE("state", "result", "outcome", "conclusion", "jobstatus", "jobresult", "buildstatus", "buildresult"),
    /** A flag, in which 1 is true. A larger number counts items, and is no result. */
    SUCCESS("success");

    private static final Map<String, ResultParameter> BY_NAME = new HashMap<>();
    private static final Pattern WORD_SEPARATOR = Pattern.compile("(?<=.)[-_](?=.)");
    private static final Pattern HTTP_SUCCESS = Pattern.compile("[23]0\\d");
    private static final Pattern LONG_NUMBER = Pattern.compile("\\d{4,}");
    private static final Pattern COUNT = Pattern.compile("[2-9]|\\d{2,}");
    private static final Pattern ZERO_OR_COMMON_SIGNAL = Pattern.compile("0|KILL|TERM|SEGV|ABRT|SIG.*");
    private static final Map<String, String> FLAGS = Map.of("1", "true", "yes", "true", "0", "false", "no", "false");

    static {
        for (ResultParameter parameter : values()) {
            parameter.names.forEach(name -> BY_NAME.put(name, parameter));
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> names;

    ResultParameter(String... names) {
        this.names = List.of(names);
    }

    /** Finds a parameter by its name, which may be written as exit_code, exit-code or exitCode. */
    static Optional<ResultParameter> find(String name) {
        return Optional.ofNullable(
                BY_NAME.get(WORD_SEPARATOR.matcher(name).replaceFirst("").toLowerCase(Locale.ROOT)));
    }

    /**
     * Returns the result that a parameter reports, which may be unreadable, or empty if it reports none.
     *
     * @param text the input to quote if the value is unreadable
     */
    static Optional<PingResult> parse(String name, String rawValue, String text) {
        String value = rawValue.strip();
        return find(name)
                .filter(parameter ->
                        parameter != SUCCESS || !COUNT.matcher(value).matches())
                .map(parameter -> PingResult.parseWord(value)
                        .or(() -> parameter.parseOtherValue(value))
                        .orElseGet(() -> PingResult.unreadable(text)));
    }

    private Optional<PingResult> parseOtherValue(String value) {
        return switch (this) {
            case EXIT_CODE -> PingResult.parseExitCode(value);
            case STATUS ->
                HTTP_SUCCESS.matcher(value).matches()
                        ? Optional.of(PingResult.SUCCESS)
                        : Optional.of(value)
                                .filter(LONG_NUMBER.asMatchPredicate().negate())
                                .flatMap(PingResult::parseExitCode);
            case STATE ->
                Optional.of(value)
                        .filter(ZERO_OR_COMMON_SIGNAL.asMatchPredicate())
                        .flatMap(PingResult::parseExitCode);
            case SUCCESS -> PingResult.parseWord(FLAGS.getOrDefault(value.toLowerCase(Locale.ROOT), ""));
        };
    }
}
