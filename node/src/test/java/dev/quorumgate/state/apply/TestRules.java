package dev.quorumgate.state.apply;

import dev.quorumgate.gateway.rules.InvalidRulesException;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Builds test commands from rules in YAML and from metrics in the text format. */
public final class TestRules {
    private TestRules() {}

    public static Command.SetRules set(String yaml) {
        try {
            return new Command.SetRules(RulesParser.parse(yaml));
        } catch (InvalidRulesException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the first YAML block after a heading of the manual. */
    public static String readManualExample(String page, String heading) throws IOException {
        return Files.readString(Path.of("../docs", page))
                .split("# " + Pattern.quote(heading) + "\n", 2)[1]
                .split("```(yaml)?\n", 3)[1];
    }

    public static Command put(GroupingKey key, String text) {
        return TestPushes.put(key, parseFamilies(text));
    }

    static PushedFamily[] parseFamilies(String text) {
        try {
            return PushBody.of(text.getBytes(StandardCharsets.UTF_8))
                    .parse("", NameRules.LEGACY, size -> {})
                    .toArray(PushedFamily[]::new);
        } catch (MalformedPushException e) {
            throw new AssertionError(e);
        }
    }
}
