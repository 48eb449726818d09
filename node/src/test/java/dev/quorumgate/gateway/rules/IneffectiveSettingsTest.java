package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IneffectiveSettingsTest {
    private final StateView view = TestReplica.viewWith(List.of(
            TestRules.put(TestPushes.key("a", "host", "h"), "# TYPE calls counter\ncalls 1\nlevel 1\n"),
            TestRules.put(TestPushes.key("b", "build", "7", "zone", "eu"), """
                    level{tank="1"} 1
                    # TYPE batch summary
                    batch_count{spring_batch_job_status="FAILED"} 1
                    batch_sum{spring_batch_job_status="FAILED"} 2
                    """)));

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            aggregate: true, gauges: {'process_.*': last}; cannot be a regular expression
            aggregate: true, gauges: {queue.depth: sum}  ; use the name that scrapes show
            aggregate: true, gauges: {calls: last}       ; a counter is always added up
            aggregate: true, gauges: {'call*': last}     ; matches no stored gauge
            aggregate: true, drop_labels: zone           ; a group that the rule does not match
            expire_after: never, keep_push_time: 1h      ; its groups never expire
            failed_when: backup_sucess == 0              ; check its spelling
            failed_when: 'batch_count{status="F"} > 0'   ; did you mean "spring_batch_job_status"?
            failed_when: 'batch_sum{outcome="F"} > 0'    ; include "build", "instance", "spring_batch_job_status"
            failed_when: 'level{tnak!="1"} > 0'          ; "tank"?
            failed_when: 'calls{tank="1"} > 0'           ; "tank", which no series of that metric has
            run_labels: [biuld, zone]                    ; did you mean "build"?
            run_labels: host                             ; "host", which no matching group has
            run_labels: host_name                        ; "host_name", which no matching group has
            """)
    void warnsAboutIneffectiveSetting(String settings, String warning) throws InvalidRulesException {
        assertThat(warnings(settings)).singleElement().asString().contains(warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "each_group: true, expected_every: 1d, expire_after: 1h, keep_push_time: 0s",
                "failed_when: 'batch_count{spring_batch_job_status=\"STOPPED\"} > 0'",
                "failed_when: 'level{tank=\"2\",zone=\"eu\"} > 0'",
                "run_labels: build",
                "run_labels: []"
            })
    void acceptsEffectiveSetting(String settings) throws InvalidRulesException {
        assertThat(warnings(settings)).isEmpty();
    }

    @Test
    void conditionsShareLimitOnScannedSeries() throws InvalidRulesException {
        String series = IntStream.range(0, 200)
                .mapToObj(i -> "m{path=\"" + i + "x".repeat(1000) + "\"} 1\n")
                .collect(Collectors.joining());
        StateView large = TestReplica.viewWith(List.of(TestRules.put(TestPushes.key("a"), series)));
        String rules = "rules:\n" + "- {match: '{}', failed_when: 'm{pat=\"a\"} > 0'}\n".repeat(200);

        assertThat(IneffectiveSettings.findWarnings(RulesParser.parse(rules), any -> true, Optional.of(large)))
                .hasSize(200)
                .allMatch(warning -> warning.matches(".*none of the first \\d\\d series.*\"path\"\\?"));
    }

    @ParameterizedTest
    @CsvSource({"etl, team, 1", "etl, build, 0", "web, team, 0"})
    void warnsIfRunLabelsMergeGroupsOfSeveralUsers(String job, String label, int count) throws InvalidRulesException {
        String rules = """
                rules: [{match: 'job="%s"', run_labels: %s}]
                access: [{user: a, match: 'job="etl",team!="b"', may: push}]
                """.formatted(job, label);

        assertThat(IneffectiveSettings.findWarnings(RulesParser.parse(rules), any -> true, Optional.of(view)))
                .hasSize(count)
                .allMatch(warning -> warning.contains("leaves out team, so the groups of user \"a\" share a check"));
    }

    @Test
    void warnsIfPushPermissionDependsOnDroppedLabel() throws InvalidRulesException {
        String rules =
                "{rules: [{match: '{}', aggregate: true, drop_labels: team}], access: [{user: a, match: 'team=\"a\"', may: push}]}";

        assertThat(IneffectiveSettings.findWarnings(RulesParser.parse(rules), any -> true, Optional.of(view)))
                .singleElement()
                .asString()
                .contains("user \"a\" adds to totals outside");
        assertThat(IneffectiveSettings.findWarnings(
                        RulesParser.parse(rules.replace("'{}'", "'job=\"web\"'").replace("team=", "job=\"etl\",team=")),
                        any -> true,
                        Optional.of(view)))
                .isEmpty();
    }

    @Test
    void acceptsSettingsForMetricsNotYetPushed() throws InvalidRulesException {
        assertThat(
                        warnings(
                                "expire_after: never, aggregate: true, drop_labels: [id], gauges: {level: sum, '*l*': max, 'new_*': sum, '*': min}"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "[le]", "'a, b'", "'session_*'"})
    void rejectsInvalidDropLabels(String labels) {
        assertThatThrownBy(() -> warnings("aggregate: true, drop_labels: " + labels))
                .hasMessageContaining("the name of one label");
    }

    private List<String> warnings(String settings) throws InvalidRulesException {
        return IneffectiveSettings.findWarnings(
                RulesParser.parse("rules: [{match: 'zone=\"eu\"', " + settings + "}]"), any -> true, Optional.of(view));
    }
}
