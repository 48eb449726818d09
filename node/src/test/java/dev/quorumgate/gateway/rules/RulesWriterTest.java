package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rules;
import org.junit.jupiter.api.Test;

class RulesWriterTest {
    @Test
    void keepsOnlyProtectionsInTextThatCanBeAppliedAgain() throws InvalidRulesException {
        Rules stored = RulesParser.parse("""
                rules:
                  - {match: 'job="nightly"', schedule: '0 3 * * *', max_groups: 1}
                  - {match: 'job="raw"', aggregate: false}
                  - match: '{job=~"a\\\\.b|it''s \\"é\\"\\n", "my.label"!="😀"}'
                    aggregate: true
                    gauges: {'*': max, 'no': sum_recent, 'queue_*': sum}
                    drop_labels: [pod, instance]
                    expire_after: 1h
                  - {match: '{}', resource_labels: [host.name], levels: ['system_*'], expire_after: 1d}
                  - {match: '{}', levels: []}
                access:
                  - {user: '007', match: 'job="a"', may: [push, scrape]}
                  - {user: 'Jörg: #1 "\\', may: admin}
                """);

        Rules kept = RulesWriter.keepOnlyProtections(stored);

        assertThat(RulesParser.parse(kept.text())).isEqualTo(kept);
        assertThat(kept.access()).isEqualTo(stored.access());
        assertThat(kept.aggregationOf(GroupingKey.ofJob("a.b")))
                .isPresent()
                .isEqualTo(stored.aggregationOf(GroupingKey.ofJob("a.b")));
        assertThat(kept.list()).hasSize(4);
        assertThat(kept.shortestExpiry()).isEmpty();
        assertThat(kept.hasLimits()).isFalse();
    }

    @Test
    void writesLongValuesWhole() throws InvalidRulesException {
        Rules stored = RulesParser.parse("""
                rules: [{match: 'job=~"LONG|sum"', aggregate: true, drop_labels: [LONG]}]
                access: [{user: LONG, match: 'job!~"LONG|secret"', may: scrape}]
                """.replace("LONG", "x".repeat(250)));

        Rules reread = RulesParser.parse(RulesWriter.keepOnlyProtections(stored).text());

        assertThat(reread.list()).isEqualTo(stored.list());
        assertThat(reread.access()).isEqualTo(stored.access());
    }

    @Test
    void keepsNothingOfRulesWithoutProtections() throws InvalidRulesException {
        assertThat(RulesWriter.keepOnlyProtections(RulesParser.parse("rules: [{match: '{}', expire_after: 1d}]")))
                .isEqualTo(Rules.NONE);
    }
}
