package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentCheckTest {
    @Test
    void warnsAboutIgnoredFlagsInArgsVariableWithoutLeakingValues() throws InvalidConfigException {
        assertThat(warningsForArgsVariable(
                        "--web.config.file secret.yml\n'--web.external-url=http://u:secret@x' --log.level=warn"))
                .singleElement()
                .asString()
                .contains(
                        "ARGS has no effect", "without --web.config.file, --web.external-url;", "/etc/quorumgate/flags")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-v --color=auto", "--log.level=warn"})
    void doesNotWarnIfArgsVariableIsUnrelatedOrOnCommandLine(String args) throws InvalidConfigException {
        assertThat(warningsForArgsVariable(args)).isEmpty();
    }

    private static List<String> warningsForArgsVariable(String args) throws InvalidConfigException {
        return NodeConfigReader.read(List.of("--log.level=warn"), Map.of("ARGS", args))
                .warnings();
    }
}
