package dev.quorumgate.gateway.checks;

import dev.quorumgate.state.command.Command;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The words with which a job reports its result. A word means the same in a suffix, a query and a form. */
public final class ResultWords {
    /** {@link Command.Signal#EXIT} stands for the exit code 0. */
    private static final Map<String, Command.Signal> SIGNALS = byWord(Map.of(
            Command.Signal.START, "start started run running in_progress",
            Command.Signal.LOG, "log",
            Command.Signal.FAIL, "fail failed failure false down error timeout timedout cancelled canceled",
            Command.Signal.EXIT,
                    "success successful succeeded true up ok pass passed complete completed done finish finished"));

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
}
