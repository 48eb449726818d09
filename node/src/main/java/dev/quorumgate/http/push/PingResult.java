package dev.quorumgate.http.push;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.checks.ResultWords;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.state.command.Command;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The event that a ping reports: a start, a log message, a failure or an exit code. It is parsed from one of the
 * {@link ResultWords}, a number or a Unix signal name.
 *
 * @param reason why an unreadable result counts as a failure, and how to write it; empty for any other result
 */
record PingResult(Command.Signal signal, int exitCode, Reason reason) {
    static final PingResult SUCCESS = new PingResult(Command.Signal.EXIT, 0);
    static final PingResult START = new PingResult(Command.Signal.START, 0);
    static final PingResult LOG = new PingResult(Command.Signal.LOG, 0);

    /** The words that Healthchecks clients append to a URL. */
    private static final Set<String> HEALTHCHECKS_WORDS = Set.of("start", "log", "fail");

    private static final int REASON_LENGTH_MAX = 300;
    private static final int QUOTE_LENGTH_MAX = 120;

    static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,10}");

    /** Matches the non-zero exit codes of Unix, and the error codes of Windows. Other numbers are more likely IDs. */
    private static final Pattern LIKELY_EXIT_CODE =
            Pattern.compile("[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5]|-\\d+|[2-4]\\d{9}");

    /** The Linux signal names in numeric order, starting at 1. systemd passes these names in {@code EXIT_STATUS}. */
    private static final List<String> SIGNAL_NAMES = List.of(
            "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
                    .split(" ", -1));

    private static final int SIGNAL_EXIT_CODE_BASE = 128;

    private PingResult(Command.Signal signal, int exitCode) {
        this(signal, exitCode, Reason.NONE);
    }

    private static PingResult failure(Reason reason) {
        return new PingResult(Command.Signal.FAIL, 0, reason.truncate(REASON_LENGTH_MAX));
    }

    static PingResult unreadable(String text) {
        return failure(Reason.of(
                "cannot read the result %s; instead, end the path in /0 for a success, or in /fail or the exit code. Send a run's ID as ?rid=ID, and a label as /NAME/VALUE",
                quote(text)));
    }

    /** Returns the failure for a last label that may be meant as a result. */
    static PingResult misplaced(String label, String text) {
        return failure(Reason.of(
                "the path ends in %s, which may be a label or a result; write /NAME/VALUE for each label, and then /start, /0, /fail or the exit code",
                ReasonParts.labelThatMayBeResult(label, quote(text))));
    }

    private static String quote(String text) {
        return Utf16.truncate(GoQuote.quote(text), QUOTE_LENGTH_MAX);
    }

    static Optional<PingResult> parseWord(String text) {
        return ResultWords.parse(text).map(signal -> new PingResult(signal, 0));
    }

    static Optional<PingResult> parseSuffix(String rawText) {
        String text = rawText.strip(); // a script with CRLF line endings appends a carriage return
        return parseWord(text).or(() -> parseExitCode(text));
    }

    /**
     * Returns whether text that may be part of a label or parameter would report a failure as a suffix. The word
     * "false" is more likely a flag, as in {@code /ipv6/false}.
     */
    static boolean looksLikeFailure(String rawText) {
        String text = rawText.strip();
        return parseSuffix(text).filter(PingResult::isFailure).isPresent()
                && !text.equalsIgnoreCase("false")
                && (!NUMBER.matcher(text).matches()
                        || LIKELY_EXIT_CODE.matcher(text).matches());
    }

    /** Parses only the suffixes that Healthchecks clients append, for places where other words are likely data. */
    static Optional<PingResult> parseHealthchecksSuffix(String text) {
        return HEALTHCHECKS_WORDS.contains(text) ? parseWord(text) : parseExitCode(text);
    }

    /** Parses a numeric exit code, or the name of the signal that killed the process. */
    static Optional<PingResult> parseExitCode(String text) {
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
