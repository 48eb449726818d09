package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.storage.codec.RulesCodec;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RulesParserTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                             | 1:1: the file is empty
            rule: []                                       | 1:1: 'rule' is unknown; expected one of [rules, access, scopes]
            access:                                        | 1:1: access: the value is missing
            access: []                                     | 1:1: access: expected at least one user
            rules: [x]                                     | 1:9: rules: expected a mapping
            rules: [{expire_after: 1h}]                    | 1:9: match: this key is required
            rules: [{match: '{}'}]                         | 1:10: match: the rule sets nothing
            rules: [{match: {job="a"}, max_groups: 1}]     | 1:10: match: put the matchers in single quotes
            rules: [{match: job=a, max_groups: 1}]         | 1:17: match: matchers, at character 5: expected a value in quotes
            rules: [{match: '{}', expire_after: 3600}]     | 1:37: expire_after: expected a duration
            rules: [{match: '{}', expire_after: 0s}]       | 1:37: expire_after: expected a duration
            rules: [{match: '{}', max_series: 1.000}]      | 1:35: max_series: expected a whole number
            rules: [{match: '{}', gauges: sum}]            | 1:23: gauges: this key needs 'aggregate: true'
            rules: [{match: '{}', schedule: '0 3 * *'}]    | 1:33: schedule: expected five fields
            rules: [{match: '{}', schedule: '0 0 30 2 *'}] | 1:33: schedule: this day does not occur
            rules: [{match: '{}', schedule: @daily}]       | 1:33: this is not valid YAML: a value must not start with @
            rules: [{match: '{}', timezone: UTC}]          | 1:23: timezone: this key needs schedule
            rules: [{match: '{}', schedule: '@daily', timezone: CEST}]      | 1:53: timezone: expected the name of a time zone
            rules: [{match: '{}', schedule: '@daily', expected_every: 1h}]  | 1:23: schedule: a rule takes either
            rules: [{match: '{}', failed_when: 'a = 0'}]   | 1:36: failed_when: expected the name of a metric
            rules: [{match: '{}', failed_when: 'a > 0 or b > 0'}]           | 1:36: failed_when: expected the name of a metric
            rules: [{match: '{}', labels: {a: "\\ud800"}}] | 1:35: the value of 'a': expected text without a lone surrogate
            rules: [{match: '{}', labels: {team: }}]       | 1:37: the value of 'team': expected a string
            rules: [{match: '{}', run_labels: job}]        | 1:35: run_labels: expected the name of a grouping label
            rules: [{match: '{}', run_labels: [a, __b]}]   | 1:39: run_labels: expected the name of a grouping label
            rules: [{match: '{}', run_labels: 'a, b'}]     | 1:35: run_labels: expected the name of a grouping label
            rules: [{match: '{}', run_labels: 'run_*'}]    | 1:35: run_labels: expected the name of a grouping label
            rules: [{match: '{}', run_labels: }]           | 1:23: run_labels: the value is missing
            access: [{user: a, match: '', may: push}]      | 1:20: match: the value is missing
            access: [{user: a, may: [psh]}]                | 1:26: may: expected one of [push, delete, scrape, read, admin], got 'psh'
            access: [{user: *}]                            | 1:18: this is not valid YAML: a value that starts with *
            access: [{match: '{}', aggregate: true}]       | 1:11: match: this rule is under 'access:'
            {rules: [], rules: []}                         | 1:13: 'rules' is a duplicate of line 1; merge the two
            access: [{user: a}]                            | 1:10: may: expected at least one of
            """)
    void reportsErrorWithLineAndColumn(String yaml, String message) {
        assertThatThrownBy(() -> RulesParser.parse(yaml))
                .message()
                .startsWith(message)
                .hasLineCount(1);
    }

    @Test
    void namesCausesThatTheEditorDoesNotShow() {
        assertThatThrownBy(() -> RulesParser.parse("rules: [{match: '{}', schedule: 0 3,15 * * *}]"))
                .hasMessageContaining("put a value that has a comma in quotes");
        assertThatThrownBy(() -> RulesParser.parse("rules:\n  - match:\u00a0'{}'\n    grace: 1h\n"))
                .hasMessageEndingWith("line 2 has a no-break space");
    }

    @ParameterizedTest
    @CsvSource({"90s, PT90S, P1D", "1.5h, PT90M, P1D", "1d12h, PT36H, PT36H", "2w1d, P15D, P15D"})
    void parsesDurations(String text, Duration expireAfter, Duration keepPushTime) throws InvalidRulesException {
        assertThat(RulesParser.parse("rules: [{match: '{}', expire_after: " + text + "}]")
                        .expiryOf(GroupingKey.ofJob("a")))
                .contains(new Rule.Expiry(expireAfter, keepPushTime));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"pod | [pod]", "[pod, build, pod] | [build, pod]", "[] | []"})
    void parsesRunLabels(String text, String names) throws InvalidRulesException {
        Rule rule = RulesParser.parse("rules: [{match: '{}', run_labels: " + text + "}]")
                .list()
                .get(0);

        assertThat(rule.runLabels().orElseThrow()).hasToString(names);
    }

    @Test
    void rejectsOversizedDocuments() {
        assertThatThrownBy(() -> RulesParser.parse("#".repeat(4_200_000))).hasMessageContaining("4194304 bytes");
        assertThatThrownBy(() -> RulesParser.parse("rules:\n" + "- {}\n".repeat(10_001)))
                .hasMessageContaining("at most 10000 entries, got 10001");
        assertThatThrownBy(() -> RulesParser.parse("access:\n" + "- {}\n".repeat(2001)))
                .hasMessageContaining("at most 2000 entries");
        assertThatThrownBy(() -> RulesParser.parse("rules:\n" + "- {match: 'job!=\"a\"', grace: 1h}\n".repeat(1001)))
                .hasMessageContaining("more than 1000 rules and access entries may apply to one push");
        assertThatThrownBy(
                        () -> RulesParser.parse("rules:\n" + "- {match: 'job=~\"a{900}\"', max_groups: 1}\n".repeat(6)))
                .hasMessageContaining("too large in total");
    }

    @Test
    void keepPushTimeComesFromFirstRuleThatSetsIt() throws InvalidRulesException {
        String text =
                "rules: [{match: 'job=\"a\"', expire_after: 1h}, {match: '{}', expire_after: 2h, keep_push_time: 9d}]";
        Rules rules = RulesParser.parse(text);

        assertThat(rules.expiryOf(GroupingKey.ofJob("a")))
                .contains(new Rule.Expiry(Duration.ofHours(1), Duration.ofDays(9)));
        assertThat(RulesCodec.decode(RulesCodec.encode(rules))).isEqualTo(rules);
    }

    @Test
    void limitsWhatAliasesRepeat() throws InvalidRulesException {
        String schedule = "rules:\n- {match: '{}', schedule: &s '" + "1,".repeat(20_000) + "1 * * * *'}\n";
        String alias = "- {match: '{}', schedule: *s}\n";

        assertThat(RulesParser.parse(schedule + alias.repeat(2)).list()).hasSize(3);
        assertThatThrownBy(() -> RulesParser.parse(schedule + alias.repeat(53)))
                .hasMessageStartingWith("55:27: the aliases up to here repeat more than 2097152 characters");
        assertThatThrownBy(() -> RulesParser.parse(
                        "a: &a ''\nb: &b [" + "*a,".repeat(500) + "]\nc: [" + "*b,".repeat(300) + "]"))
                .hasMessageContaining("the aliases up to here repeat");
        assertThat(RulesParser.parse("rules:\n- {match: '{}', labels: &l {team: a}}\n"
                                + "- {match: '{}', labels: *l}\n".repeat(199))
                        .list())
                .hasSize(200);
        assertThatThrownBy(() -> RulesParser.parse("rules: &a [*a]"))
                .hasMessage("1:12: an alias must not be inside the value of its anchor");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x{990}", "\\pL\\pL\\pL\\pL"})
    void limitsPatternsOfConditions(String pattern) throws InvalidRulesException {
        String rules = "rules:\n- {match: '{}', failed_when: &c 'a{b=~`%s`} > 0'}\n"
                + "- {match: '{}', failed_when: [*c, *c, *c, *c]}\n".repeat(199);

        assertThat(RulesParser.parse(rules.replace("%s", "(failed|aborted|timeout)-.*"))
                        .list())
                .hasSize(200);
        assertThatThrownBy(() -> RulesParser.parse(rules.replace("%s", pattern)))
                .hasMessageContaining("too large in total");
    }

    @Test
    void storedDocumentBeyondLimitsOpens() throws InvalidRulesException {
        String rule = "- {match: '{}', failed_when: 'a{b=~`x{990}`} > 0'}\n";
        Rules stored = new Rules(
                "rules:\n" + rule.repeat(210),
                Collections.nCopies(
                        210, RulesParser.parse("rules:\n" + rule).list().get(0)),
                List.of());

        assertThatThrownBy(() -> RulesParser.parse(stored.text())).hasMessageContaining("too large in total");
        assertThat(RulesCodec.decode(RulesCodec.encode(stored))).isEqualTo(stored);
    }

    @Test
    void explainsListItemAfterEmptyListLiteral() {
        assertThatThrownBy(() -> RulesParser.parse("rules: []\n  - match: '{}'\n"))
                .hasMessageContaining("does not follow '[]'");
    }
}
