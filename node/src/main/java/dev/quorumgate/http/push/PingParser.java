package dev.quorumgate.http.push;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses a ping from its URL path and query parameters. A ping counts as a success unless it clearly reports another
 * result. Users choose labels and parameters freely, so a label or parameter that only resembles a result just causes a
 * warning.
 */
final class PingParser {
    static final String BASE = "/ping";
    private static final int HOST_LENGTH_MAX = 100;
    private static final String PATH_SYNTAX_ADVICE =
            "a path is /ping/job/JOB, then /NAME/VALUE for each label, and then /start, /fail, /log or an exit code";

    /**
     * Matches the names of parameters that carry a run result in Uptime Kuma, Sentry, Cronitor and Dead Man's Snitch,
     * and names that users are likely to try.
     */
    private static final Pattern RESULT_NAME =
            Pattern.compile("(?i)status|state|result|status_code|exit_code|exit|rc|s");

    /**
     * Matches status values that are not treated as exit codes: HTTP success and redirect codes, and numbers with four
     * or more digits.
     */
    private static final Pattern NON_EXIT_CODE = Pattern.compile("[23]0\\d|\\d{4,}");

    /**
     * Matches a {@code name=value} parameter that may end in a result suffix, such as {@code /fail}, because a client
     * appended the suffix to a URL with a query string. Only values that cannot legitimately end this way match. In a
     * cron expression, the only useful day-of-week step is {@code /7}. A run ID may end in an attempt number, unless it
     * is a UUID.
     */
    private static final Pattern PARAMETER_WITH_SUFFIX = Pattern.compile(String.join(
            "|",
            "(?!(m|msg|message)=).*/(fail|start)",
            "(create|grace|max_duration|expected_every|fail_after|run_labels|timezone)=.*/[^/]*",
            "(rid|schedule)=.*/log",
            "host=(?![\\d.]+/|.*:)[^/]*/[^/]*",
            "rid=\\p{XDigit}{8}(-?\\p{XDigit}{4}){4}\\p{XDigit}{8}/[^/]*",
            "schedule=(\\S+ ){4}[^/ ]+/(?!7$)[^/]*"));

    /**
     * Matches a path segment that is parsed as a label name, but that the user may have meant to precede a result. A
     * segment that ends in a digit, such as {@code db1}, is probably a host name.
     */
    private static final Pattern SEGMENT_BEFORE_RESULT =
            Pattern.compile(".*\\d|fail|status|state|result|exit(_code)?|rc");

    private static final Pattern EXPLICIT_FAILURE = Pattern.compile("(?i)fail=.*|.*=fail.*");
    private static final Pattern MISPLACED_SUFFIX = Pattern.compile("(start|fail)=.*|.*=(start|log|KILL|TERM)");

    /** A parsed ping, with a warning if its effect may not be what the sender intended. */
    record ParsedPing(Ping ping, Optional<String> warning) {}

    private final Map<String, List<String>> parameters = new HashMap<>();
    private PingResult result = PingResult.SUCCESS;
    private Optional<String> ambiguousInput = Optional.empty();

    private PingParser() {}

    /** Parses a ping request. Labels are name-value pairs, so an unpaired last path segment is the run result. */
    static ParsedPing parse(
            RequestPath path, Map<String, List<String>> parameters, String userAgent, NameRules nameRules) {
        List<String> segments =
                List.of(path.decoded().replaceFirst("/$", "").substring(1).split("/", -1));
        if (segments.size() < 3) {
            throw new RequestException(RefusalReason.MALFORMED, "job name is required\na path is /ping/job/JOB");
        }
        GroupingKey jobKey = parseGroupingKey(segments.subList(0, 3), nameRules);
        try {
            PingParser parser = new PingParser();
            int last = segments.size() - 1;
            if (segments.size() % 2 == 0) {
                parser.readResultSuffix(segments.get(last), parameters);
                return parser.buildPing(parseGroupingKey(segments.subList(0, last), nameRules));
            }
            if (segments.size() > 3) {
                parser.checkLastLabel(segments.get(last - 1), segments.get(last), userAgent);
            }
            parameters.forEach((name, values) -> values.forEach(value -> parser.readParameter(name, value)));
            return parser.buildPing(parseGroupingKey(segments, nameRules));
        } catch (RequestException e) {
            throw e.withGroup(jobKey);
        }
    }

    /**
     * Returns the run result that a parameter or label reports, or empty if it reports none.
     *
     * @param ignoredNumbers matches the numbers to ignore in a status value, which is not necessarily a process exit
     *     code
     */
    private static Optional<PingResult> parseReportedResult(String name, String rawValue, Pattern ignoredNumbers) {
        String value = rawValue.strip(); // a script with CRLF line endings appends a carriage return
        return switch (name.toLowerCase(Locale.ROOT)) {
            // Other signal names, such as ILL and IO, are also common abbreviations.
            case "state", "result" ->
                value.matches("KILL|TERM|SEGV|ABRT|SIG.*")
                        ? PingResult.parseStatusOrExitCode(value)
                        : PingResult.parseStatusWord(value);
            case "exit_code", "exit", "rc" -> PingResult.parseStatusOrExitCode(value);
            case "status", "status_code", "s" ->
                ignoredNumbers.matcher(value).matches() ? Optional.empty() : PingResult.parseStatusOrExitCode(value);
            default -> Optional.empty();
        };
    }

    /**
     * Reads the run result from the last path segment. A query parameter can override it only with an unambiguous
     * failure.
     */
    private void readResultSuffix(String suffix, Map<String, List<String>> queryParameters) {
        result = PingResult.parseLastSegment(suffix.strip())
                .orElseThrow(() -> malformedPathError("the path ends in " + truncateAndQuote(suffix)
                        + ", which is neither start, fail, log nor an exit code"));
        parameters.putAll(queryParameters);
        queryParameters.forEach(
                (name, values) -> values.forEach(value -> parseReportedResult(name, value, PingResult.NUMBER)
                        .filter(PingResult::isFailure)
                        .ifPresent(this::mergeResult)));
    }

    /**
     * Rejects the ping if its last label is clearly a misplaced failure result, and records a warning if the label only
     * resembles a result. The failure cannot be stored, because the next success would have a different grouping key.
     */
    private void checkLastLabel(String name, String value, String userAgent) {
        // runitor always ends its path with the exit code.
        boolean isRunitorExitCode = userAgent.startsWith("runitor")
                && PingResult.NUMBER.matcher(value).matches();
        boolean looksFailed = PingResult.parsePathSuffix(value)
                        .filter(PingResult::isFailure)
                        .isPresent()
                && (isRunitorExitCode || SEGMENT_BEFORE_RESULT.matcher(name).matches() || value.startsWith("fail"));
        String label = name + "=" + value;
        boolean isUnambiguous = isRunitorExitCode
                || EXPLICIT_FAILURE.matcher(label).matches()
                || parseReportedResult(name, value, PingResult.NUMBER).isPresent();
        if (looksFailed && isUnambiguous) {
            throw malformedPathError(
                    "the path ends in the label " + truncateAndQuote(label)
                            + ", which would report a success. Write /ping/job/JOB/instance/HOST/fail, and do not pass a key to runitor; if the label is intended, append /0");
        }
        if (looksFailed || isRunitorExitCode || MISPLACED_SUFFIX.matcher(label).matches()) {
            ambiguousInput = Optional.of("the label " + truncateAndQuote(label));
        }
    }

    private void readParameter(String name, String value) {
        int slash = value.lastIndexOf('/');
        Optional<PingResult> suffixResult = slash >= 0
                        && PARAMETER_WITH_SUFFIX.matcher(name + "=" + value).matches()
                ? PingResult.parseHealthchecksSuffix(value.substring(slash + 1).strip())
                : Optional.empty();
        suffixResult.ifPresent(this::mergeResult);
        parameters
                .computeIfAbsent(name, unused -> new ArrayList<>())
                .add(suffixResult.isPresent() ? value.substring(0, slash) : value);

        Optional<PingResult> reportedResult = parseReportedResult(name, value, NON_EXIT_CODE);
        reportedResult.ifPresent(this::mergeResult);
        if (reportedResult.isEmpty() && RESULT_NAME.matcher(name).matches()) {
            ambiguousInput = Optional.of("the parameter " + truncateAndQuote(name + "=" + value));
        }
    }

    private void mergeResult(PingResult reportedResult) {
        result = result.merge(reportedResult);
    }

    private ParsedPing buildPing(GroupingKey key) {
        JobSettingsParser.Result parsed = JobSettingsParser.parse(parameters);
        JobSettings settings = parsed.settings();
        String runId = firstParameterValue("rid");
        String host = Utf16.truncate(
                ControlCharacters.escape(firstParameterValue("host").strip().replaceAll("\\s+", " ")), HOST_LENGTH_MAX);
        Optional<String> runLabelsWarning = settings.runLabels()
                .filter(runLabels -> !runLabels.isEmpty()
                        && key.labels().size() > 1
                        && runLabels.stream()
                                .noneMatch(
                                        name -> key.hasLabel(name) || name.isEmpty() || name.equals(JobSettings.HOST)))
                .map(runLabels -> "run_labels names no label of this ping; check its spelling");
        return new ParsedPing(
                new Ping(
                        key,
                        result.signal(),
                        result.exitCode(),
                        runId,
                        host,
                        firstParameterValue("msg"),
                        settings,
                        ControlCharacters.escape(parsed.error())),
                ambiguousInput
                        .filter(unused -> result.equals(PingResult.SUCCESS))
                        .map(input -> "this ping counts as a success, because " + input
                                + " is not read as a result; append /0, /fail, /start or the exit code to the path")
                        .or(() -> runLabelsWarning));
    }

    private String firstParameterValue(String name) {
        return parameters.getOrDefault(name, List.of("")).get(0);
    }

    private static GroupingKey parseGroupingKey(List<String> segments, NameRules nameRules) {
        return GroupingKeyPath.parse(new RequestPath("/" + String.join("/", segments)), BASE, nameRules);
    }

    private static String truncateAndQuote(String text) {
        return GoQuote.quote(Utf16.truncate(text, 100));
    }

    private static RequestException malformedPathError(String reason) {
        return new RequestException(RefusalReason.MALFORMED, reason + "\n" + PATH_SYNTAX_ADVICE);
    }
}
