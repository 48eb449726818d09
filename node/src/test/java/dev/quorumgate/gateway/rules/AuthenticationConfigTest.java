package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthenticationConfigTest {
    @ParameterizedTest
    @CsvSource({
        "none, none, ''",
        "passwords, none, ''",
        "passwords, passwords, ''",
        "none, passwords, basic auth",
        "verified, passwords, basic auth",
        "passwords, verified, verifying client certificates",
        "unverified, verified, verifying client certificates",
        "verified optional, verified, requiring client certificates",
        "verified, verified optional, ''",
        "verified, verified named, client_allowed_sans",
        "verified named, verified, ''",
        "none, unverified, requiring client certificates",
        "none, unverified optional, ''"
    })
    void findsCheckThatOnlyTheMemberMakes(String node, String member, String missing) {
        assertThat(parse(node).findMissingCheck(parse(member)).orElse("")).isEqualTo(missing);
    }

    private static AuthenticationConfig parse(String kind) {
        AuthenticationConfig config = new AuthenticationConfig(
                kind.equals("passwords") ? List.of("etl") : List.of(),
                Map.of(),
                false,
                kind.contains("verified"),
                kind.startsWith("verified"),
                kind.endsWith("optional"),
                kind.contains("verified") && !kind.endsWith("named"),
                false);
        return AuthenticationConfig.fromProto(config.toProto());
    }
}
