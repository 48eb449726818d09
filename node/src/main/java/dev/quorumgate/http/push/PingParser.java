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
 * Reads a ping from its path and its parameters. A ping is a success unless it plainly says something else. Users choose their labels and
 * parameters freely, so one that only resembles a result gets a warning.
 */
final class PingParser {
    private static final String BASE = "/ping";
    private static final int HOST_LENGTH_MAX = 100;
    private static final String FORM =
            "a path is /ping/job/JOB, then /NAME/VALUE for each label, and then /start, /fail, /log or an exit code";

    /** Those of Uptime Kuma, Sentry, Cronitor and Dead Man's Snitch, and obvious guesses. */
    private static final Pattern RESULT_NAME =
            Pattern.compile("(?i)status|state|result|status_code|exit_code|exit|rc|s");

    /** A good status of HTTP and a long number are no exit status. */
    private static final Pattern NO_EXIT_STATUS = Pattern.compile("[23]0\\d|\\d{4,}");

    /**
     * A tool appends its suffix to an address that has parameters already. These are the parameters whose value cannot end like that by itself.
     * Cron has no use for a step in the days of the week, except 7. A run id may end in the number of its attempt, but a UUID needs none.
     */
    private static final Pattern APPENDED = Pattern.compile(String.join(
            "|",
            "(?!(m|msg|message)=).*/(fail|start)",
            "(create|grace|max_duration|expected_every|fail_after|run_labels|timezone)=.*/[^/]*",
            "(rid|schedule)=.*/log",
            "host=(?![\\d.]+/|.*:)[^/]*/[^/]*",
            "rid=\\p{XDigit}{8}(-?\\p{XDigit}{4}){4}\\p{XDigit}{8}/[^/]*",
            "schedule=(\\S+ ){4}[^/ ]+/(?!7$)[^/]*"));

    /** A result may follow these parts of a path by mistake. A name such as db1 is that of a host. */
    private static final Pattern BEFORE_A_RESULT = Pattern.compile(".*\\d|fail|status|state|result|exit(_code)?|rc");

    private static final Pattern PLAIN_FAILURE = Pattern.compile("(?i)fail=.*|.*=fail.*");
    private static final Pattern MISPLACED_SUFFIX = Pattern.compile("(start|fail)=.*|.*=(start|log|KILL|TERM)");

    /** A ping, and a sentence if it has an effect that its sender may not have meant. */
    record Parsed(Ping ping, Optional<String> warning) {}

    private final Map<String, List<String>> parameters = new HashMap<>();
    private PingResult result = PingResult.SUCCESS;
    private Optional<String> doubtfulPart = Optional.empty();

    private PingParser() {}

    /** Labels come in pairs, so an odd last part of the path is the result. */
    static Parsed parse(RequestPath path, Map<String, List<String>> parameters, String userAgent, NameRules names) {
        List<String> parts =
                List.of(path.decoded().replaceFirst("/$", "").substring(1).split("/", -1));
        if (parts.size() < 3) {
            throw new RequestException(RefusalReason.MALFORMED, "job name is required\na path is /ping/job/JOB");
        }
        GroupingKey job = key(parts.subList(0, 3), names);
        try {
            PingParser parser = new PingParser();
            int last = parts.size() - 1;
            if (parts.size() % 2 == 0) {
                parser.readSuffix(parts.get(last), parameters);
                return parser.parsed(key(parts.subList(0, last), names));
            }
            if (parts.size() > 3) {
                parser.checkLastLabel(parts.get(last - 1), parts.get(last), userAgent);
            }
            parameters.forEach((name, values) -> values.forEach(value -> parser.readParameter(name, value)));
            return parser.parsed(key(parts, names));
        } catch (RequestException e) {
            throw e.about(job);
        }
    }

    /**
     * Returns the result that a parameter or a label states.
     *
     * @param noExitStatus the numbers to ignore in a status, which may be that of a process or something else
     */
    private static Optional<PingResult> stated(String name, String written, Pattern noExitStatus) {
        String value = written.strip(); // a script with Windows line ends appends a carriage return
        return switch (name.toLowerCase(Locale.ROOT)) {
            // Other signals, such as ILL and IO, are ordinary abbreviations too.
            case "state", "result" ->
                value.matches("KILL|TERM|SEGV|ABRT|SIG.*")
                        ? PingResult.ofWordOrExitCode(value)
                        : PingResult.ofWord(value);
            case "exit_code", "exit", "rc" -> PingResult.ofWordOrExitCode(value);
            case "status", "status_code", "s" ->
                noExitStatus.matcher(value).matches() ? Optional.empty() : PingResult.ofWordOrExitCode(value);
            default -> Optional.empty();
        };
    }

    /** Only a plain failure overrules a suffix. */
    private void readSuffix(String suffix, Map<String, List<String>> all) {
        result = PingResult.ofLastSegment(suffix.strip())
                .orElseThrow(() -> malformed(
                        "the path ends in " + quoted(suffix) + ", which is neither start, fail, log nor an exit code"));
        parameters.putAll(all);
        all.forEach((name, values) -> values.forEach(value -> stated(name, value, PingResult.NUMBER)
                .filter(PingResult::isFailure)
                .ifPresent(this::add)));
    }

    /** A failure in a label cannot be stored, because the next success would have another grouping key. */
    private void checkLastLabel(String name, String value, String userAgent) {
        // runitor always ends its path with the exit code.
        boolean isOfRunitor = userAgent.startsWith("runitor")
                && PingResult.NUMBER.matcher(value).matches();
        boolean looksFailed =
                PingResult.ofSuffix(value).filter(PingResult::isFailure).isPresent()
                        && (isOfRunitor || BEFORE_A_RESULT.matcher(name).matches() || value.startsWith("fail"));
        String label = name + "=" + value;
        boolean isPlain = isOfRunitor
                || PLAIN_FAILURE.matcher(label).matches()
                || stated(name, value, PingResult.NUMBER).isPresent();
        if (looksFailed && isPlain) {
            throw malformed(
                    "the path ends in the label " + quoted(label)
                            + ", which would report a success. Write /ping/job/JOB/instance/HOST/fail, and do not pass a key to runitor; if the label is intended, append /0");
        }
        if (looksFailed || isOfRunitor || MISPLACED_SUFFIX.matcher(label).matches()) {
            doubtfulPart = Optional.of("the label " + quoted(label));
        }
    }

    private void readParameter(String name, String value) {
        int slash = value.lastIndexOf('/');
        Optional<PingResult> appended =
                slash >= 0 && APPENDED.matcher(name + "=" + value).matches()
                        ? PingResult.ofToolSuffix(value.substring(slash + 1).strip())
                        : Optional.empty();
        appended.ifPresent(this::add);
        parameters
                .computeIfAbsent(name, any -> new ArrayList<>())
                .add(appended.isPresent() ? value.substring(0, slash) : value);

        Optional<PingResult> stated = stated(name, value, NO_EXIT_STATUS);
        stated.ifPresent(this::add);
        if (stated.isEmpty() && RESULT_NAME.matcher(name).matches()) {
            doubtfulPart = Optional.of("the parameter " + quoted(name + "=" + value));
        }
    }

    private void add(PingResult stated) {
        result = result.combinedWith(stated);
    }

    private Parsed parsed(GroupingKey key) {
        JobSettings settings = JobSettings.NONE;
        String error = "";
        try {
            settings = JobSettingsParser.parse(parameters);
        } catch (IllegalArgumentException e) {
            error = ControlCharacters.escape(String.valueOf(e.getMessage()));
        }
        String runId = first("rid");
        String host =
                Utf16.cut(ControlCharacters.escape(first("host").strip().replaceAll("\\s+", " ")), HOST_LENGTH_MAX);
        Optional<String> unknownLabels = settings.runLabels()
                .filter(names -> !names.isEmpty()
                        && key.labels().size() > 1
                        && names.stream()
                                .noneMatch(name -> key.has(name) || name.isEmpty() || name.equals(JobSettings.HOST)))
                .map(names -> "run_labels names no label of this ping; check its spelling");
        return new Parsed(
                new Ping(key, result.signal(), result.exitCode(), runId, host, first("msg"), settings, error),
                doubtfulPart
                        .filter(any -> result.equals(PingResult.SUCCESS))
                        .map(part -> "this ping counts as a success, because " + part
                                + " is not read as a result; append /0, /fail, /start or the exit code to the path")
                        .or(() -> unknownLabels));
    }

    private String first(String name) {
        return parameters.getOrDefault(name, List.of("")).get(0);
    }

    private static GroupingKey key(List<String> parts, NameRules names) {
        return GroupingKeyPath.parse(new RequestPath("/" + String.join("/", parts)), BASE, names);
    }

    private static String quoted(String text) {
        return GoQuote.quote(Utf16.cut(text, 100));
    }

    private static RequestException malformed(String reason) {
        return new RequestException(RefusalReason.MALFORMED, reason + "\n" + FORM);
    }
}
