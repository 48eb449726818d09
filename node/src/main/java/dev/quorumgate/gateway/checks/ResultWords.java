package dev.quorumgate.gateway.checks;

import com.google.common.base.CharMatcher;
import dev.quorumgate.state.command.Command;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The words with which a job reports its result. A word means the same in a suffix, a query and a form. */
public final class ResultWords {
    /** {@link Command.Signal#EXIT} stands for the exit code 0. */
    private static final Map<String, Command.Signal> SIGNALS = byWord(Map.of(
            Command.Signal.START, "start started run running in_progress",
            Command.Signal.LOG, "log",
            Command.Signal.FAIL, "fail failed failure false down error timeout timedout cancelled canceled",
            Command.Signal.EXIT,
                    "success successful succeeded true up ok pass passed complete completed done finish finished"));

    /** Matches label values that are more likely a suffix, after a segment too many or too few. */
    private static final Pattern MISPLACED_SUFFIX = Pattern.compile("(?i:start|fail|failed|failure)|KILL|TERM");

    /** Matches the non-zero exit codes of Unix, and the error codes of Windows. Other numbers are more likely IDs. */
    private static final Pattern LIKELY_EXIT_CODE =
            Pattern.compile("[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5]|-\\d{1,10}|[2-4]\\d{9}");

    private ResultWords() {}

    private static Map<String, Command.Signal> byWord(Map<Command.Signal, String> wordsBySignal) {
        Map<String, Command.Signal> signals = new HashMap<>();
        wordsBySignal.forEach(
                (signal, words) -> List.of(words.split(" ", -1)).forEach(word -> signals.put(word, signal)));
        return Map.copyOf(signals);
    }

    public static Optional<Command.Signal> parse(String word) {
        return Optional.ofNullable(SIGNALS.get(word.toLowerCase(Locale.ROOT)));
    }

    public static boolean isMisplacedSuffix(String labelValue) {
        return MISPLACED_SUFFIX.matcher(labelValue.strip()).matches();
    }

    public static boolean isLikelyExitCode(String text) {
        return LIKELY_EXIT_CODE.matcher(text.strip()).matches();
    }

    /** Returns whether a label name may be a host name such as {@code db1}, so that its value is the suffix. */
    public static boolean mayBeHostName(String labelName) {
        return !labelName.isEmpty() && CharMatcher.inRange('0', '9').matches(labelName.charAt(labelName.length() - 1));
    }
}
