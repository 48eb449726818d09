package dev.quorumgate.http.push;

import dev.quorumgate.state.command.Command;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The event that a ping reports: a start, a log message, a failure or an exit code. It is parsed from a status word, a
 * number or a Unix signal name.
 */
record PingResult(Command.Signal signal, int exitCode) {
    static final PingResult SUCCESS = new PingResult(Command.Signal.EXIT, 0);

    private static final Set<String> SUCCESS_WORDS =
            Set.of("up", "ok", "success", "succeeded", "complete", "completed", "done", "finish", "finished");
    private static final Set<String> SUCCESS_SUFFIXES =
            Set.of("success", "succeeded", "ok", "up", "complete", "completed");
    private static final Set<String> FAILURE_WORDS =
            Set.of("fail", "failed", "failure", "down", "error", "timeout", "cancelled", "canceled");
    private static final Set<String> START_WORDS = Set.of("start", "started", "run", "running", "in_progress");

    static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,10}");

    /** The Linux signal names in numeric order, starting at 1. systemd passes these names in {@code EXIT_STATUS}. */
    private static final List<String> SIGNAL_NAMES = List.of(
            "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
                    .split(" ", -1));

    private static final int SIGNAL_EXIT_CODE_BASE = 128;

    /**
     * Parses a final path segment that cannot be part of a label. GitLab's "timedout" counts as a failure only in this
     * position.
     */
    static Optional<PingResult> parseLastSegment(String text) {
        return parsePathSuffix(text.equals("timedout") ? "timeout" : text);
    }

    /**
     * Parses a path suffix as a run result. CI pipelines append their status, so the success words that correspond to
     * the failure words are accepted too.
     */
    static Optional<PingResult> parsePathSuffix(String text) {
        return parseHealthchecksSuffix(text)
                .or(() -> parseStatusWord(text)
                        .filter(result ->
                                result.isFailure() || SUCCESS_SUFFIXES.contains(text.toLowerCase(Locale.ROOT))));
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

    static Optional<PingResult> parseStatusOrExitCode(String text) {
        return parseStatusWord(text).or(() -> parseExitCode(text));
    }

    static Optional<PingResult> parseStatusWord(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        if (FAILURE_WORDS.contains(word) || START_WORDS.contains(word)) {
            return Optional.of(
                    new PingResult(START_WORDS.contains(word) ? Command.Signal.START : Command.Signal.FAIL, 0));
        }
        return SUCCESS_WORDS.contains(word) ? Optional.of(SUCCESS) : Optional.empty();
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

    boolean isFailure() {
        return signal.isRunEnd() && !equals(SUCCESS);
    }

    /**
     * Returns the more informative of two results in the same ping. In descending precedence: a non-zero exit code, any
     * other failure, a start or log message, and a success.
     */
    PingResult merge(PingResult other) {
        return other.precedence() > precedence() ? other : this;
    }

    private int precedence() {
        if (isFailure()) {
            return exitCode == 0 ? 2 : 3;
        }
        return equals(SUCCESS) ? 0 : 1;
    }
}
