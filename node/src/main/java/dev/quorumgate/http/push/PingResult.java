package dev.quorumgate.http.push;

import dev.quorumgate.state.command.Command;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** What a ping reports about its run, and the words and numbers for it. */
record PingResult(Command.Signal signal, int exitCode) {
    static final PingResult SUCCESS = new PingResult(Command.Signal.EXIT, 0);

    private static final Set<String> SUCCESSES =
            Set.of("up", "ok", "success", "succeeded", "complete", "completed", "done", "finish", "finished");
    private static final Set<String> COUNTERPARTS = Set.of("success", "succeeded", "ok", "up", "complete", "completed");
    private static final Set<String> FAILURES =
            Set.of("fail", "failed", "failure", "down", "error", "timeout", "cancelled", "canceled");
    private static final Set<String> STARTS = Set.of("start", "started", "run", "running", "in_progress");

    static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,10}");

    /** In the order of their numbers on Linux. systemd puts them into EXIT_STATUS. */
    private static final List<String> SIGNALS = List.of(
            "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
                    .split(" ", -1));

    private static final int KILLED = 128;

    /** Reads a path segment that cannot be a label. Only there does GitLab's "timedout" report a failure. */
    static Optional<PingResult> ofLastSegment(String text) {
        return ofSuffix(text.equals("timedout") ? "timeout" : text);
    }

    /** Reads the end of a path. A pipeline appends its status, so each word for a failure needs its counterpart. */
    static Optional<PingResult> ofSuffix(String text) {
        return ofToolSuffix(text)
                .or(() -> ofWord(text)
                        .filter(result -> result.isFailure() || COUNTERPARTS.contains(text.toLowerCase(Locale.ROOT))));
    }

    /** Reads what the tools for healthchecks append to an address. */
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

    /** Reads a number, or the name of the signal that has killed a process. */
    private static Optional<PingResult> ofExitCode(String text) {
        if (NUMBER.matcher(text).matches()) {
            // Windows has exit codes of 32 bits, and shows them with or without a sign.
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

    /** Of two results in one ping, the one that says more counts: an exit code, then any failure, then a start. */
    PingResult combinedWith(PingResult other) {
        return other.weight() > weight() ? other : this;
    }

    private int weight() {
        return equals(SUCCESS) ? 0 : !isFailure() ? 1 : exitCode == 0 ? 2 : 3;
    }
}
