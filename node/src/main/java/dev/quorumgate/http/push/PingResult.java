package dev.quorumgate.http.push;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.state.command.Command;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The event that a ping reports: a start, a log message, a failure or an exit code. It is parsed from a status word, a
 * number or a Unix signal name.
 *
 * @param reason why an unreadable result counts as a failure, and how to write it; empty for any other result
 */
record PingResult(Command.Signal signal, int exitCode, String reason) {
    static final PingResult SUCCESS = new PingResult(Command.Signal.EXIT, 0);

    private static final int REASON_LENGTH_MAX = 300;
    private static final int QUOTE_LENGTH_MAX = 120;

    private static final Set<String> SUCCESS_WORDS =
            Set.of("up", "ok", "success", "successful", "succeeded", "pass", "passed", "complete", "completed");

    /** Words that mean success only in a parameter. A script may append them to a path whatever its result. */
    private static final Set<String> END_WORDS = Set.of("done", "finish", "finished");

    private static final Set<String> FAILURE_WORDS =
            Set.of("fail", "failed", "failure", "down", "error", "timeout", "timedout", "cancelled", "canceled");
    private static final Set<String> START_WORDS = Set.of("start", "started", "run", "running", "in_progress");

    static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,10}");

    /** Matches the non-zero exit codes of Unix, and the error codes of Windows. Other numbers are more likely IDs. */
    private static final Pattern LIKELY_EXIT_CODE =
            Pattern.compile("[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5]|-\\d+|[2-4]\\d{9}");

    private static final Pattern EXIT_CODE_NAME = Pattern.compile("(?i)rc|exit([-_]?(code|status))?");
    private static final Pattern STATUS_NAME = Pattern.compile("(?i)s|status([-_]?code)?");
    private static final Pattern RESULT_NAME =
            Pattern.compile("(?i)state|result|outcome|conclusion|(job|build)[-_]?(status|result)");
    private static final Pattern HTTP_SUCCESS = Pattern.compile("[23]0\\d");
    private static final Pattern LONG_NUMBER = Pattern.compile("\\d{4,}");

    /** Matches the signals that end jobs. Other signal names, such as ILL and IO, are also common abbreviations. */
    private static final Pattern COMMON_SIGNAL = Pattern.compile("KILL|TERM|SEGV|ABRT|SIG.*");

    /** The Linux signal names in numeric order, starting at 1. systemd passes these names in {@code EXIT_STATUS}. */
    private static final List<String> SIGNAL_NAMES = List.of(
            "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
                    .split(" ", -1));

    private static final int SIGNAL_EXIT_CODE_BASE = 128;

    private PingResult(Command.Signal signal, int exitCode) {
        this(signal, exitCode, "");
    }

    private static PingResult failure(String reason) {
        return new PingResult(Command.Signal.FAIL, 0, Utf16.truncate(reason, REASON_LENGTH_MAX));
    }

    static PingResult unreadable(String text) {
        return failure("cannot read the result " + quote(text)
                + "; end the path, before any query, in /0 for a success, or in /fail or the exit code");
    }

    /** Returns the failure for a last label that may be meant as a result. */
    static PingResult misplaced(String text) {
        return failure(
                "the path ends in " + quote(text)
                        + ", which may be a label or a result; write /NAME/VALUE for each label, and then /start, /0, /fail or the exit code");
    }

    private static String quote(String text) {
        return Utf16.truncate(GoQuote.quote(text), QUOTE_LENGTH_MAX);
    }

    /** Parses a path suffix. CI pipelines append their status, so it may also be a word for a failure or a success. */
    static Optional<PingResult> parseSuffix(String rawText) {
        String text = rawText.strip(); // a script with CRLF line endings appends a carriage return
        return parseHealthchecksSuffix(text)
                .or(() -> parseStatusWord(text)
                        .filter(result -> result.isFailure() || SUCCESS_WORDS.contains(text.toLowerCase(Locale.ROOT))));
    }

    /** Returns whether text that may be part of a label or parameter would report a failure as a suffix. */
    static boolean looksLikeFailure(String text) {
        return parseSuffix(text).filter(PingResult::isFailure).isPresent()
                && (!NUMBER.matcher(text.strip()).matches()
                        || LIKELY_EXIT_CODE.matcher(text.strip()).matches());
    }

    /**
     * Parses a parameter that carries a result in Uptime Kuma, Sentry, Cronitor or Dead Man's Snitch, or that users are
     * likely to try. Returns empty for any other parameter.
     *
     * @param text the input to quote if the value is unreadable
     */
    static Optional<PingResult> parseParameter(String name, String rawValue, String text) {
        String value = rawValue.strip();
        Optional<PingResult> result;
        if (isExitCodeName(name)) {
            result = parseStatusOrExitCode(value);
        } else if (STATUS_NAME.matcher(name).matches()) {
            result = HTTP_SUCCESS.matcher(value).matches()
                    ? Optional.of(SUCCESS)
                    : parseStatusOrExitCode(value)
                            .filter(unused -> !LONG_NUMBER.matcher(value).matches());
        } else if (RESULT_NAME.matcher(name).matches()) {
            result = value.equals("0") || COMMON_SIGNAL.matcher(value).matches()
                    ? parseExitCode(value)
                    : parseStatusWord(value);
        } else {
            return Optional.empty();
        }
        return result.or(() -> Optional.of(unreadable(text)));
    }

    /** Returns whether a number in this parameter can only be the job's exit code. */
    static boolean isExitCodeName(String name) {
        return EXIT_CODE_NAME.matcher(name).matches();
    }

    /**
     * Parses a suffix that Healthchecks clients append to a URL: {@code fail}, {@code start}, {@code log} or an exit
     * code.
     */
    static Optional<PingResult> parseHealthchecksSuffix(String text) {
        return switch (text) {
            case "fail" -> Optional.of(new PingResult(Command.Signal.FAIL, 0));
            case "start" -> Optional.of(new PingResult(Command.Signal.START, 0));
            case "log" -> Optional.of(new PingResult(Command.Signal.LOG, 0));
            default -> parseExitCode(text);
        };
    }

    private static Optional<PingResult> parseStatusOrExitCode(String text) {
        return parseStatusWord(text).or(() -> parseExitCode(text));
    }

    private static Optional<PingResult> parseStatusWord(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        if (FAILURE_WORDS.contains(word) || START_WORDS.contains(word)) {
            return Optional.of(
                    new PingResult(START_WORDS.contains(word) ? Command.Signal.START : Command.Signal.FAIL, 0));
        }
        return SUCCESS_WORDS.contains(word) || END_WORDS.contains(word) ? Optional.of(SUCCESS) : Optional.empty();
    }

    /** Parses a numeric exit code, or the name of the signal that killed the process. */
    private static Optional<PingResult> parseExitCode(String text) {
        if (NUMBER.matcher(text).matches()) {
            // Windows exit codes have 32 bits, and may be printed signed or unsigned.
            long code = Long.parseLong(text);
            return Optional.of(new PingResult(Command.Signal.EXIT, (int) code))
                    .filter(unused -> code >= Integer.MIN_VALUE && code < 1L << Integer.SIZE);
        }
        int signalNumber = SIGNAL_NAMES.indexOf(text.startsWith("SIG") ? text.substring(3) : text) + 1;
        return signalNumber > 0
                ? Optional.of(new PingResult(Command.Signal.EXIT, SIGNAL_EXIT_CODE_BASE + signalNumber))
                : Optional.empty();
    }

    boolean isReadable() {
        return reason.isEmpty();
    }

    boolean isFailure() {
        return signal.isRunEnd() && !equals(SUCCESS);
    }

    /**
     * Returns the more informative of two results in the same ping. In descending precedence: a non-zero exit code, any
     * other failure, a start or log message, an unreadable result, and a success.
     */
    PingResult merge(PingResult other) {
        return other.precedence() > precedence() ? other : this;
    }

    private int precedence() {
        if (!isReadable()) {
            return 1;
        }
        if (isFailure()) {
            return exitCode == 0 ? 3 : 4;
        }
        return equals(SUCCESS) ? 0 : 2;
    }
}
