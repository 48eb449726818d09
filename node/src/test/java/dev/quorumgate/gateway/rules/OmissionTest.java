package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OmissionTest {
    private static final String SUMMED = "rules: [{match: 'job=~\"sh.p\"', aggregate: true, gauges: {bytes: sum}}]";

    private final TestReplica replica = new TestReplica();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            rules: []                                                               | the aggregation rule for '{job=~"sh.p"}'
            rules: [{match: 'job="shop"', expire_after: 1d}]                        | the aggregation rule for '{job=~"sh.p"}'
            rules: [{match: 'job="ship"', aggregate: true}]                         | the aggregation rule for '{job=~"sh.p"}'
            rules: [{match: '{}', aggregate: true}]                                 | the mode of the summed gauge "bytes"
            rules: [{match: '{}', aggregate: true, gauges: {other: sum}}]           | the mode of the summed gauge "bytes"
            rules: [{match: '{}', aggregate: true, gauges: {bytes: last}}]          |
            rules: [{match: '{}', aggregate: true, gauges: max}]                    |
            rules: [{match: 'job="shop"', aggregate: true, gauges: sum_recent}]     |
            rules: [{match: '{}', aggregate: false}]                                |
            """)
    void findsOnlyWhatOverwritesStoredTotalsSilently(String rules, String subject) {
        storeTotals();

        assertThat(find(rules)).extracting(Omission::subject).isEqualTo(subject == null ? List.of() : List.of(subject));
    }

    @Test
    void explicitFormOfEachOmissionIsAccepted() {
        storeTotals();

        assertThat(find("rules:\n" + find("rules: []").get(0).explicitForm())).isEmpty();
        String rule = "rules:\n- match: '{}'\n  aggregate: true\n";
        assertThat(find(rule + "  " + find(rule).get(0).explicitForm())).isEmpty();
    }

    @Test
    void ruleWithoutStoredTotalsMayBeRemoved() {
        replica.run(TestRules.set(SUMMED));
        replica.run(TestRules.put(TestPushes.key("other"), "orders_total 1\n"));

        assertThat(find("rules: []")).isEmpty();
    }

    @Test
    void accessSectionMayBeRemovedOnceItAllowsEverything() {
        replica.run(TestRules.set("access: [{user: '*', may: [push, scrape]}]"));
        List<Omission> omissions = find("rules: []");
        assertThat(omissions).extracting(Omission::subject).containsExactly("the access section");

        assertThat(find(omissions.get(0).explicitForm())).isEmpty();
        replica.run(TestRules.set(omissions.get(0).explicitForm()));
        assertThat(find("rules: []")).isEmpty();
    }

    private void storeTotals() {
        replica.run(TestRules.set(SUMMED));
        for (String shard : List.of("1", "2")) {
            replica.run(TestRules.put(TestPushes.key("shop", "shard", shard), "orders_total 1\nbytes 2\nlevel 3\n"));
        }
    }

    private List<Omission> find(String rules) {
        return Omission.findAll(replica.view(), TestRules.set(rules).rules());
    }
}
