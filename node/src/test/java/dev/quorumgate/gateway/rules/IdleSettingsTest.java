package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.view.Groups;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdleSettingsTest {
    private final Groups view = TestReplica.viewWith(
            List.of(TestRules.put(TestPushes.key("a"), "# TYPE calls counter\ncalls 1\nlevel 1\n")));

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            aggregate: true, gauges: {'process_.*': last}; is no regular expression
            aggregate: true, gauges: {calls: last}       ; a counter is always added up
            aggregate: true, gauges: {'call*': last}     ; matches no stored gauge
            aggregate: true, drop_labels: zone           ; a group that the rule does not match
            expire_after: never, keep_push_time: 1h      ; its groups never expire
            each_group: true, expected_every: never      ; never expected
            each_group: true, expected_every: 1d, expire_after: 1h, keep_push_time: 0s ; gone before they are due
            failed_when: backup_sucess == 0              ; check its spelling
            """)
    void warnsOfASettingWithoutItsEffect(String settings, String warning) throws InvalidRulesException {
        assertThat(warnings(settings)).singleElement().asString().contains(warning);
    }

    @Test
    void warnsIfADroppedLabelLimitsTheRightToPush() throws InvalidRulesException {
        String rules =
                "{rules: [{match: '{}', aggregate: true, drop_labels: team}], access: [{user: a, match: 'team=\"a\"', may: push}]}";

        assertThat(IdleSettings.of(RulesParser.parse(rules), view))
                .singleElement()
                .asString()
                .contains("user \"a\" adds to totals outside");
        assertThat(IdleSettings.of(
                        RulesParser.parse(rules.replace("'{}'", "'job=\"web\"'").replace("team=", "job=\"etl\",team=")),
                        view))
                .isEmpty();
    }

    @Test
    void acceptsSettingsForMetricsThatAreStillToCome() throws InvalidRulesException {
        assertThat(
                        warnings(
                                "expire_after: never, aggregate: true, drop_labels: [id], gauges: {'*l*': max, 'new_*': sum, '*': min}"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "[le]", "'a, b'", "'session_*'"})
    void labelsThatCannotBeDroppedAreRefused(String labels) {
        assertThatThrownBy(() -> warnings("aggregate: true, drop_labels: " + labels))
                .hasMessageContaining("the name of one label");
    }

    private List<String> warnings(String settings) throws InvalidRulesException {
        return IdleSettings.of(RulesParser.parse("rules: [{match: 'zone=\"eu\"', " + settings + "}]"), view);
    }
}
