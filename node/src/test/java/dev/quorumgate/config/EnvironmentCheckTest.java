package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentCheckTest {
    @Test
    void namesTheIgnoredFlagsInArgsWithoutTheirValues() throws InvalidConfigException {
        assertThat(warnings("--web.config.file secret.yml\n'--web.external-url=http://u:secret@x' --log.level=warn"))
                .singleElement()
                .asString()
                .contains(
                        "ARGS has no effect", "without --web.config.file, --web.external-url;", "/etc/quorumgate/flags")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-v --color=auto", "--log.level=warn"})
    void acceptsArgsThatAreUnrelatedOrPassedOn(String args) throws InvalidConfigException {
        assertThat(warnings(args)).isEmpty();
    }

    private static List<String> warnings(String args) throws InvalidConfigException {
        return NodeConfigReader.read(List.of("--log.level=warn"), Map.of("ARGS", args))
                .warnings();
    }
}
