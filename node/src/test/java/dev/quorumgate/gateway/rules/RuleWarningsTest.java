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
                        Map.of(
                                "n1",
                                new AuthenticationConfig(
                                        List.of(), Map.of(), false, false, false, false, false, false))))
                .singleElement()
                .asString()
                .contains(warning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            job=~"backup-*" # write job=~"backup-.*"
            job!~"etl-*"    # write job!~"etl-.*"
            team!="*-dev"   # write team!~".*-dev"
            job=~"a | b| c" # part of a name; write job=~"a|b|c"
            job!~"a,b, c"   # part of a name; write job!~"a|b|c"
            job="a|b"       # is compared literally; write job=~"a|b"
            job="etl-.*"    # is compared literally; write job=~"etl-.*"
            job=~"a\\\\.b-*" # write job=~"a\\\\.b-.*"
            """)
    void correctsMatcherThatWasMeantAsPattern(String matcher, String advice) throws InvalidRulesException {
        assertThat(RuleWarnings.findWithoutCluster(
                        RulesParser.parse("rules: [{match: '" + matcher + "', max_groups: 1}]")))
                .singleElement()
                .asString()
                .endsWith(advice);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '`', textBlock = """
            user: (anonymous), match: 'job!~"pay-.*"', may: push # 1
            user: (anonymous), may: push                         # 1
            user: (anonymous), match: 'job!~"etl-.*"', may: push # 0
            user: (anonymous), match: 'job="etl-old"', may: push # 0
            user: (anonymous), may: delete                       # 0
            user: ops, may: push                                 # 0
            """)
    void warnsIfOneAccessEntryUndoesAnExclusion(String entry, int count) throws InvalidRulesException {
        Rules rules = RulesParser.parse(
                "access: [{user: (anonymous), match: 'job!~\"etl-.*\"', may: [push, scrape]}, {" + entry + "}]");

        assertThat(RuleWarnings.findWithoutCluster(rules))
                .hasSize(count)
                .allMatch(warning -> warning.contains("one entry admits what the other excludes"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            db.eu|db.us     # 1
            a|b|etl-.*      # 1
            a|b|db-?backup  # 1
            a\\\\.x|b.y     # 1
            ^(a|b.y)$       # 1
            a|b             # 0
            db-(eu|us)      # 0
            a\\\\.x|b       # 0
            (db|web)-.*     # 0
            db-.*|web-.*    # 0
            db-?backup      # 0
            a b|c d         # 0
            db[0-9]{1,2}    # 0
            """)
    void warnsIfListOfJobsDeclaresNone(String pattern, int count) throws InvalidRulesException {
        Rules rules = RulesParser.parse("rules: [{match: 'job=~\"" + pattern + "\"', expected_every: 1d}]");

        assertThat(RuleWarnings.findWithoutCluster(rules))
                .hasSize(count)
                .allMatch(warning -> warning.contains("expects its jobs only after their first run"));
    }

    @Test
    void warnsOnceToCheckCertificateUserNames() throws InvalidRulesException {
        Rules rules = RulesParser.parse("access: [{user: a, may: admin}]");
        Map<String, AuthenticationConfig> authConfigs =
                Map.of("n1", new AuthenticationConfig(List.of(), Map.of(), false, true, true, false, false, false));

        assertThat(RuleWarnings.find(Rules.NONE, rules, authConfigs))
                .singleElement()
                .asString()
                .contains("spelling of \"a\"");
        assertThat(RuleWarnings.find(rules, rules, authConfigs)).isEmpty();
    }
}
