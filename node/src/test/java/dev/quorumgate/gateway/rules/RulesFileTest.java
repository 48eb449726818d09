package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RulesFileTest {
    private static final String FIRST_HALF = "rules: [{match: '{}', aggregate: true}]\n";
    private static final String WHOLE = FIRST_HALF + "access: [{user: ann, may: admin}]\n";

    private final Path path;
    private final RulesFile file;
    private long nowNanos;

    RulesFileTest(@TempDir Path directory) {
        path = directory.resolve("rules.yml");
        file = new RulesFile(path);
    }

    @Test
    void ignoresContentThatIsStillChanging() throws IOException {
        writeAndPoll("rules: []", 3);
        writeAndPoll(FIRST_HALF, 2);
        writeAndPoll(WHOLE, 2);
        assertThat(file.content().map(RulesFile.Content::text)).contains("rules: []");

        writeAndPoll(WHOLE, 1);

        assertThat(file.content().map(RulesFile.Content::text)).contains(WHOLE);
    }

    @Test
    void lineEndingsAndByteOrderMarkDoNotMakeFilesDiffer() throws IOException {
        writeAndPoll("\uFEFF" + WHOLE.replace("\n", "\r\n"), 3);

        assertThat(file.content().map(RulesFile.Content::hash)).contains(RulesFile.hash(WHOLE));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"'' | rules.yml:1:1: the file is empty", "rules: [{max_groups: 1}] | rules.yml:1:"})
    void invalidFileHasNoContent(String text, String problem) throws IOException {
        writeAndPoll(WHOLE, 3);
        writeAndPoll(text, 3);

        assertThat(file.content()).isEmpty();
        assertThat(file.problem().orElseThrow()).contains(problem);
    }

    private void writeAndPoll(String text, int seconds) throws IOException {
        Files.writeString(path, text);
        for (int i = 0; i < seconds; i++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            file.poll(nowNanos);
        }
    }
}
