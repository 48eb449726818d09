package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessUserCheckTest {
    private static final AuthenticationConfig NOTHING = new AuthenticationConfig(List.of(), false, false);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            etl     |         | none       | true  | has no users, and every client gets 403
            * etl   |         | none       | true  | every client gets only the permissions of '*'
            elt     | etl     | none       | true  | "elt" cannot authenticate, because the web configuration has basic auth for "etl"
            elt ops | etl ops | none       | true  | and "etl" gets 403
            * elt   | etl     | none       | true  | "etl" gets only the permissions of '*'
            etl     |         | unverified | true  | client_auth_type does not verify certificates
            host1   | etl     | verified   | true  | the names in client certificates are ignored
            etl old | etl     | none       | false | "old" cannot authenticate
            etl     | etl ops | none       | false | "ops" gets 403
            """)
    void namesTheCause(String access, String passwords, String certificates, boolean locksOut, String text) {
        assertThat(review(access).problems(Map.of("n1", logins(passwords, certificates))))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.locksOut()).isEqualTo(locksOut);
                    assertThat(problem.sentence()).startsWith("on n1, ").contains(text);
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
    void acceptsUsersThatCanLogIn(String access, String passwords, String certificates) {
        assertThat(review(access).problems(Map.of("n1", logins(passwords, certificates))))
                .isEmpty();
    }

    @Test
    void namesTheMembersThatLackTheUsers() {
        assertThat(review("etl").problems(Map.of("n3", NOTHING, "n1", logins("etl", "none"), "n2", NOTHING)))
                .extracting(AccessUserCheck.Problem::members)
                .containsExactly(List.of("n2", "n3"));
    }

    @Test
    void aLockoutNeedsAnotherConfirmationOnlyIfTheUsersChange() {
        Map<String, AuthenticationConfig> logins = Map.of("n1", NOTHING);

        assertThat(review("etl").locksOutAfter(review(null), logins)).isTrue();
        assertThat(review("etl").locksOutAfter(review("etl *"), logins)).isTrue();
        assertThat(review("etl ops").locksOutAfter(review("ops etl"), logins)).isFalse();
        assertThat(review(null).locksOutAfter(review("etl"), logins)).isFalse();
    }

    private static AccessUserCheck review(@Nullable String users) {
        return new AccessUserCheck(words(users));
    }

    private static AuthenticationConfig logins(@Nullable String passwords, String certificates) {
        return new AuthenticationConfig(
                words(passwords), !certificates.equals("none"), certificates.equals("verified"));
    }

    private static List<String> words(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" "));
    }
}
