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

    private static final Set<String> SUCCESSES =
            Set.of("up", "ok", "success", "succeeded", "complete", "completed", "done", "finish", "finished");
    private static final Set<String> COUNTERPARTS = Set.of("success", "succeeded", "ok", "up", "complete", "completed");
    private static final Set<String> FAILURES =
            Set.of("fail", "failed", "failure", "down", "error", "timeout", "cancelled", "canceled");
    private static final Set<String> STARTS = Set.of("start", "started", "run", "running", "in_progress");

    static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,10}");

    /** The Linux signal names in numeric order, starting at 1. systemd passes these names in {@code EXIT_STATUS}. */
    private static final List<String> SIGNALS = List.of(
            "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
                    .split(" ", -1));

    private static final int KILLED = 128;

    /**
     * Parses a final path segment that cannot be part of a label. GitLab's "timedout" counts as a failure only in this
     * position.
     */
    static Optional<PingResult> ofLastSegment(String text) {
        return ofSuffix(text.equals("timedout") ? "timeout" : text);
    }

    /**
     * Parses a path suffix as a run result. CI pipelines append their status, so the success words that correspond to
     * the failure words are accepted too.
     */
    static Optional<PingResult> ofSuffix(String text) {
        return ofToolSuffix(text)
                .or(() -> ofWord(text)
                        .filter(result -> result.isFailure() || COUNTERPARTS.contains(text.toLowerCase(Locale.ROOT))));
    }

    /**
     * Parses a suffix that Healthchecks clients append to a URL: {@code fail}, {@code start}, {@code log} or an exit
     * code.
     */
    static Optional<PingResult> ofToolSuffix(String text) {
        return switch (text) {
            case "fail" -> Optional.of(new PingResult(Command.Signal.FAIL, 0));
            case "start" -> Optional.of(new PingResult(Command.Signal.START, 0));
            case "log" -> Optional.of(new PingResult(Command.Signal.LOG, 0));
            default -> ofExitCode(text);
        };
    }

    static Optional<PingResult> ofWordOrExitCode(String text) {
        return ofWord(text).or(() -> ofExitCode(text));
    }

    static Optional<PingResult> ofWord(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        if (FAILURES.contains(word) || STARTS.contains(word)) {
            return Optional.of(new PingResult(STARTS.contains(word) ? Command.Signal.START : Command.Signal.FAIL, 0));
        }
        return SUCCESSES.contains(word) ? Optional.of(SUCCESS) : Optional.empty();
    }

    /** Parses a numeric exit code, or the name of the signal that killed the process. */
    private static Optional<PingResult> ofExitCode(String text) {
        if (NUMBER.matcher(text).matches()) {
            // Windows exit codes have 32 bits, and may be printed signed or unsigned.
            long code = Long.parseLong(text);
            return Optional.of(new PingResult(Command.Signal.EXIT, (int) code))
                    .filter(any -> code >= Integer.MIN_VALUE && code < 1L << Integer.SIZE);
        }
        int signal = SIGNALS.indexOf(text.startsWith("SIG") ? text.substring(3) : text) + 1;
        return signal > 0 ? Optional.of(new PingResult(Command.Signal.EXIT, KILLED + signal)) : Optional.empty();
    }

    boolean isFailure() {
        return signal.isEnd() && !equals(SUCCESS);
    }

    /**
     * Returns the more informative of two results in the same ping. In descending precedence: a non-zero exit code, any
     * other failure, a start or log message, and a success.
     */
    PingResult combinedWith(PingResult other) {
        return other.weight() > weight() ? other : this;
    }

    private int weight() {
        if (isFailure()) {
            return exitCode == 0 ? 2 : 3;
        }
        return equals(SUCCESS) ? 0 : 1;
    }
}
