package dev.quorumgate.http.push;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.JobSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a ping from its path and its parameters. A failure must never be taken for a success, so the spellings of other tools are understood, or
 * refused with ours.
 */
final class PingParser {
    private static final String BASE = "/ping";
    private static final String FORM =
            "a path is /ping/job/JOB, then /NAME/VALUE for each label, and then /start, /fail, /log or an exit code";
    private static final Pattern EXIT_CODE = Pattern.compile("-?[0-9]{1,10}");

    private static final Set<String> SUCCESSES =
            Set.of("up", "ok", "success", "succeeded", "complete", "completed", "done", "finish", "finished");
    private static final Set<String> FAILURES =
            Set.of("fail", "failed", "failure", "down", "error", "timeout", "cancelled", "canceled");
    private static final Set<String> STARTS = Set.of("start", "started", "run", "running", "in_progress");

    /** Those of Uptime Kuma, Sentry, Cronitor and Dead Man's Snitch, and obvious guesses. */
    private static final List<String> RESULT_PARAMETERS =
            List.of("status", "state", "result", "status_code", "exit_code", "exit", "rc", "s");

    /** In the order of their numbers on Linux. systemd puts them into EXIT_STATUS. */
    private static final List<String> SIGNALS = List.of(
            "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
                    .split(" ", -1));

    /**
     * A tool appends its suffix to an address that has parameters already. Cron has no use for a step in the days of the week, except 7. A run id
     * may end in the number of its attempt, but a UUID needs none.
     */
    private static final Pattern APPENDED = Pattern.compile(
            "(?:rid=\\p{XDigit}{8}(?:-?\\p{XDigit}{4}){4}\\p{XDigit}{8}|(?:rid|schedule)=.{0,300}(?=/[a-z])|schedule=(?:\\S+ ){4}[^/ ]+(?!/7$)"
                    + "|(?:create|grace|max_duration|expected_every|fail_after|timezone)=.{0,50})"
                    + "/(start|fail|log|" + EXIT_CODE + "|(?:SIG)?(?:" + String.join("|", SIGNALS) + "))");

    private static final int KILLED = 128;

    private record Result(Command.Signal signal, int exitCode) {
        static final Result SUCCESS = new Result(Command.Signal.EXIT, 0);

        /** Of several results in one ping, the one that says most counts. */
        int weight() {
            return equals(SUCCESS) ? 0 : !signal.isEnd() ? 1 : exitCode == 0 ? 2 : 3;
        }
    }

    private PingParser() {}

    /** Labels come in pairs, so an odd last part of the path is the result. */
    static Ping parse(RequestPath path, Map<String, List<String>> parameters, String userAgent, NameRules names) {
        List<String> parts =
                List.of(path.decoded().replaceFirst("/$", "").substring(1).split("/", -1));
        if (parts.size() < 3) {
            throw new RequestException(Reason.MALFORMED, "job name is required\na path is /ping/job/JOB");
        }
        GroupingKey job = key(parts.subList(0, 3), names);
        try {
            List<Result> results = new ArrayList<>(List.of(Result.SUCCESS));
            boolean hasSuffix = parts.size() % 2 == 0;
            if (hasSuffix) {
                results.add(suffix(parts.get(parts.size() - 1)));
            } else if (parts.size() > 3) {
                requireLabel(parts.get(parts.size() - 2), parts.get(parts.size() - 1), userAgent);
            }
            Map<String, List<String>> plain = new HashMap<>();
            parameters.forEach((name, values) -> values.forEach(value -> {
                Matcher appended = APPENDED.matcher(name + "=" + value);
                boolean isAppended = !hasSuffix && appended.matches();
                (isAppended ? result(appended.group(1)) : ofParameter(name, value, hasSuffix)).ifPresent(results::add);
                plain.computeIfAbsent(name, any -> new ArrayList<>())
                        .add(isAppended ? value.substring(0, value.lastIndexOf('/')) : value);
            }));
            return ping(
                    key(parts.subList(0, parts.size() - (hasSuffix ? 1 : 0)), names),
                    Collections.max(results, Comparator.comparingInt(Result::weight)),
                    plain);
        } catch (RequestException e) {
            throw e.about(job);
        }
    }

    private static GroupingKey key(List<String> parts, NameRules names) {
        return GroupingKeyPath.parse(new RequestPath("/" + String.join("/", parts)), BASE, names);
    }

    private static Ping ping(GroupingKey key, Result result, Map<String, List<String>> parameters) {
        String runId = parameters.getOrDefault("rid", List.of("")).get(0);
        try {
            return new Ping(key, result.signal, result.exitCode, runId, JobSettingsParser.parse(parameters), "");
        } catch (IllegalArgumentException e) {
            return new Ping(
                    key,
                    result.signal,
                    result.exitCode,
                    runId,
                    JobSettings.NONE,
                    ControlCharacters.escape(String.valueOf(e.getMessage())));
        }
    }

    /** A word for a success is refused here, because it could be the name of a label without its value. */
    private static Result suffix(String text) {
        return result(text)
                .filter(known -> known.weight() > 1 || text.matches("start|log|-?0+"))
                .orElseThrow(() -> malformed(
                        "the path ends in " + quoted(text) + ", which is neither start, fail, log nor an exit code"));
    }

    /** runitor always sends an exit code, and a name such as db1 is that of a host. */
    private static void requireLabel(String name, String value, String userAgent) {
        boolean isCode = EXIT_CODE.matcher(value).matches();
        boolean isFailure = result(value).filter(known -> known.weight() > 1).isPresent();
        if (name.matches("start|fail")
                || value.matches("start|fail|log")
                || (isCode && userAgent.startsWith("runitor"))
                || (isFailure
                        && (value.matches("fail(ed|ure)|KILL|TERM")
                                || name.matches(".*[0-9]|status|state|result|exit(_code)?|rc")))) {
            throw malformed(
                    "the path ends in the label " + quoted(name + "=" + value)
                            + ", which would report a success. Write /ping/job/JOB/instance/HOST/fail, and give runitor no key; if it is a label, append /0");
        }
    }

    private static Optional<Result> ofParameter(String name, String value, boolean hasSuffix) {
        if (!RESULT_PARAMETERS.contains(name.toLowerCase(Locale.ROOT))) {
            boolean isAppended = !hasSuffix && value.matches(".*/(fail|start)") && !name.matches("m|msg|message");
            return isAppended ? result(value.substring(value.lastIndexOf('/') + 1)) : Optional.empty();
        }
        Optional<Result> result = result(value);
        if (result.isEmpty() && !hasSuffix) {
            throw malformed("the parameter " + quoted(name + "=" + value)
                    + " is no known result; put the result into the path");
        }
        // Beside a result in the path, a number may be a status of HTTP.
        boolean isClear =
                name.matches("exit(_code)?|rc") || !EXIT_CODE.matcher(value).matches();
        return result.filter(known -> !hasSuffix || (isClear && known.weight() > 1));
    }

    private static Optional<Result> result(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        if (EXIT_CODE.matcher(text).matches()) {
            // Windows has exit codes of 32 bits, and shows them with or without a sign.
            long code = Long.parseLong(text);
            return Optional.of(new Result(Command.Signal.EXIT, (int) code))
                    .filter(any -> code >= Integer.MIN_VALUE && code < 1L << Integer.SIZE);
        }
        int signal = SIGNALS.indexOf(text.startsWith("SIG") ? text.substring(3) : text) + 1;
        if (signal > 0 || SUCCESSES.contains(word)) {
            return Optional.of(new Result(Command.Signal.EXIT, signal > 0 ? KILLED + signal : 0));
        }
        if (FAILURES.contains(word) || STARTS.contains(word)) {
            return Optional.of(new Result(STARTS.contains(word) ? Command.Signal.START : Command.Signal.FAIL, 0));
        }
        return word.equals("log") ? Optional.of(new Result(Command.Signal.LOG, 0)) : Optional.empty();
    }

    private static String quoted(String text) {
        return GoQuote.quote(Utf16.cut(text, 100));
    }

    private static RequestException malformed(String reason) {
        return new RequestException(Reason.MALFORMED, reason + "\n" + FORM);
    }
}
