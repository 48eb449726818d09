package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessUserCheckTest {
    private static final AuthenticationConfig NO_AUTH =
            new AuthenticationConfig(List.of(), Map.of(), false, false, false, false, false, false);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            etl     |         | none       | true  | has no users, and every client gets 403
            * etl   |         | none       | true  | every client gets only the permissions of '*'
            elt     | etl     | none       | true  | "elt" cannot authenticate, because the web configuration has basic auth for "etl"
            elt ops | etl ops | none       | true  | and "etl" gets 403
            * elt   | etl     | none       | true  | "etl" gets only the permissions of '*'
            etl     |         | unverified | true  | client_auth_type does not verify certificates
            host1   | etl     | verified   | true  | the names in client certificates are ignored
            anonymous etl | etl | none     | true  | for clients without credentials, write (anonymous)
            etl old | etl     | none       | false | "old" cannot authenticate
            etl     | etl ops | none       | false | "ops" gets 403
            """)
    void explainsMismatchBetweenAccessRulesAndAuthentication(
            String access, String basicAuthUsers, String certificates, boolean locksOut, String message) {
        assertThat(newCheck(access).findProblems(Map.of("n1", authConfig(basicAuthUsers, certificates))))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.locksOut()).isEqualTo(locksOut);
                    assertThat(problem.formatMessage()).startsWith("on n1, ").contains(message);
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    | etl     | none
            *       |         | none
            * etl   | etl ops | none
            ops etl | etl ops | verified
            host1   |         | verified
            """)
    void acceptsUsersThatCanLogIn(String access, String basicAuthUsers, String certificates) {
        assertThat(newCheck(access).findProblems(Map.of("n1", authConfig(basicAuthUsers, certificates))))
                .isEmpty();
    }

    @Test
    void listsMembersWithMissingUsers() {
        assertThat(newCheck("etl").findProblems(Map.of("n3", NO_AUTH, "n1", authConfig("etl", "none"), "n2", NO_AUTH)))
                .extracting(AccessUserCheck.Problem::members)
                .containsExactly(List.of("n2", "n3"));
    }

    @Test
    void lockoutNeedsReconfirmationOnlyIfUsersChange() {
        Map<String, AuthenticationConfig> authConfigs = Map.of("n1", NO_AUTH);

        assertThat(newCheck("etl").introducesLockout(newCheck(null), authConfigs))
                .isTrue();
        assertThat(newCheck("etl").introducesLockout(newCheck("etl *"), authConfigs))
                .isTrue();
        assertThat(newCheck("etl ops").introducesLockout(newCheck("ops etl"), authConfigs))
                .isFalse();
        assertThat(newCheck(null).introducesLockout(newCheck("etl"), authConfigs))
                .isFalse();
    }

    private static AccessUserCheck newCheck(@Nullable String users) {
        return new AccessUserCheck(splitWords(users));
    }

    private static AuthenticationConfig authConfig(@Nullable String basicAuthUsers, String certificates) {
        return new AuthenticationConfig(
                splitWords(basicAuthUsers),
                Map.of(),
                false,
                !certificates.equals("none"),
                certificates.equals("verified"),
                false,
                false,
                false);
    }

    private static List<String> splitWords(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" "));
    }
}
