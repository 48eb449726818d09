package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FlagsFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --a.b=/pg.data --web.config.file=web.yml | --a.b=/pg.data;--web.config.file=web.yml
            --a.b=/x --web-config=y -c.d=z @/more    | --a.b=/x;--web-config=y;-c.d=z;@/more
            --a.b --c.d 5s --e.f = 1                 | --a.b;--c.d=5s;--e.f=1
            --a.b= --c.d=   # none                   | --a.b=;--c.d=
            --a.b=/x #was --c.d=/y                   | --a.b=/x
            '--a.b=/x y' --c.d=1 "--e.f" \\          | --a.b=/x y;--c.d=1;--e.f
            --a.b # on                               | --a.b
            --a.b=/x \\                              | --a.b=/x
            --a.b=/x\\ # why                         | --a.b=/x
            --a.b="/x # y --c.d" --e.f='z' \\        | --a.b=/x # y --c.d;--e.f=z
            """)
    void splitsLineIntoFlagsHandlingQuotesAndComments(String line, String arguments) {
        assertThat(FlagsLine.split(line)).containsExactly(arguments.split(";", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/my data",
                "/disk #2/x",
                "/a -- b --old",
                "/bob's and al's",
                "10.0.0.1, 10.0.0.2",
                "https://a\\.example/#top",
                "/a\\ b=c"
            })
    void doesNotSplitValueWithSpacesOrSpecialCharacters(String value) {
        assertThat(FlagsLine.split("--a.b=" + value)).containsExactly("--a.b=" + value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--web.config.file=web.yml", "--storage.path /new", "--web.enable-admin-api", "@/more"})
    void rejectsSecondFlagOnLine(String second) {
        assertThatThrownBy(() -> readFlagsFile("# flags\n--persistence.file=/pg.data " + second))
                .hasMessageContaining("@" + directory.resolve("flags") + ", line 2: '"
                        + second.replaceFirst("[= ].*", "") + "' follows another flag; put each flag on its own line");
    }

    @Test
    void acceptsFlagsOnSeparateLinesAndQuotedValueThatLooksLikeFlag() throws Exception {
        NodeConfig config = readFlagsFile("--storage.path='/x --log.level=debug' \\\n--web.config.file web.yml # TLS");

        assertThat(config.storage()).isEqualTo(Path.of("/x --log.level=debug"));
        assertThat(config.web().configFile()).contains(Path.of("web.yml"));
    }

    @Test
    void keepsExistingStoragePathThatLooksLikeComment() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data # the fast disk"));

        NodeConfig config = readFlagsFile("--storage.path=" + data);

        assertThat(config.storage()).isEqualTo(data);
        assertThat(config.warnings()).singleElement().asString().contains("looks like a comment");
    }

    @Test
    void warnsAboutFlagInsideEnvironmentVariableValue() throws InvalidConfigException {
        assertThat(NodeConfigReader.read(List.of(), Map.of("QUORUMGATE_PERSISTENCE_FILE", "/pg --web.config.file=w"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("--persistence.file", "another flag");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/x #2nd disk", "/x @more", "/x --web-enable"})
    void warnsAboutAmbiguousValue(String value) throws Exception {
        assertThat(readFlagsFile("--storage.path=" + value).warnings())
                .singleElement()
                .asString()
                .contains(value);
    }

    @Test
    void rejectsUnclosedQuoteAndSingleDashFlag() {
        assertThatThrownBy(() -> readFlagsFile("--storage.path=\"/x"))
                .hasMessageContaining("line 1: the closing quote is missing");
        assertThatThrownBy(() -> readFlagsFile("--storage.path=/x -web.config.file web.yml"))
                .hasMessageContaining("follows another flag");
    }

    @Test
    void readsUtf16OnlyWithByteOrderMark() throws Exception {
        Path file =
                Files.writeString(directory.resolve("flags"), "\uFEFF--storage.path=/x\r\n", StandardCharsets.UTF_16LE);
        assertThat(NodeConfigReader.read(List.of("@" + file), Map.of()).storage())
                .isEqualTo(Path.of("/x"));

        Files.writeString(file, "--storage.path=/x\r\n", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> NodeConfigReader.read(List.of("@" + file), Map.of()))
                .hasMessageContaining("cannot read the flags file: it looks like UTF-16 without a byte order mark");
    }

    @Test
    void rejectsFileAboveOneMebibyte() throws Exception {
        String largest = "--storage.path=/x\n#" + "a".repeat((1 << 20) - 19);

        assertThat(readFlagsFile(largest).storage()).isEqualTo(Path.of("/x"));
        assertThatThrownBy(() -> readFlagsFile(largest + "a")).hasMessageContaining("more than 1048576 bytes");
    }

    private NodeConfig readFlagsFile(String content) throws IOException, InvalidConfigException {
        return NodeConfigReader.read(List.of("@" + Files.writeString(directory.resolve("flags"), content)), Map.of());
    }
}
