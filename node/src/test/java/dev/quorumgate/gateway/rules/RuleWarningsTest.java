package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.rules.Rules;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleWarningsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            rules: [{match: '{}', expire_after: 1h}, {match: 'job="a"', expire_after: never}] | rule 2 never applies
            rules: [{match: 'job=~"etl-*"', max_groups: 1}]                                   | not a wildcard
            rules: [{match: '__name__="m"', max_groups: 1}]                                   | not metrics
            access: [{user: '*', may: push}]                                                  | no user may scrape
            access: [{user: ann, may: admin}]                                                 | cannot authenticate
            """)
    void warnsAboutLikelyConfigurationErrors(String yaml, String warning) throws InvalidRulesException {
        assertThat(RuleWarnings.find(
                        Rules.NONE,
                        RulesParser.parse(yaml),
                        Map.of("n1", new AuthenticationConfig(List.of(), false, false, false, false, false))))
                .singleElement()
                .asString()
                .contains(warning);
    }

    @Test
    void warnsOnceToCheckCertificateUserNames() throws InvalidRulesException {
        Rules rules = RulesParser.parse("access: [{user: a, may: admin}]");
        Map<String, AuthenticationConfig> authConfigs =
                Map.of("n1", new AuthenticationConfig(List.of(), true, true, false, false, false));

        assertThat(RuleWarnings.find(Rules.NONE, rules, authConfigs))
                .singleElement()
                .asString()
                .contains("spelling of \"a\"");
        assertThat(RuleWarnings.find(rules, rules, authConfigs)).isEmpty();
    }
}
