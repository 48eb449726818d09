package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.quorumgate.Seeds;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.storage.codec.RulesCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: whatever a file with a scope contains, it changes nothing about the groups outside that scope. */
class ScopesTest {
    private static final String OPERATOR = """
            scopes: {payments.yml: '%s', web.yml: '{job=~"web-.*"}'}
            access: [{user: ops, may: admin}]
            rules: [{match: '{}', max_groups: 100, expire_after: 9d}]
            """;
    private static final String WEB = """
            rules: [{match: '{}', labels: {team: web}, expected_every: 1h, aggregate: true, drop_labels: pod}]
            access: [{user: web, may: [push, read]}]
            """;
    private static final String PAY = "{job=~\"pay-.*\"}";

    private static Rules parse(String scope, String payments) throws InvalidRulesException {
        return RulesParser.parse(
                join(Map.of("payments.yml", payments, "web.yml", WEB, "zz.yml", OPERATOR.formatted(scope))));
    }

    static String join(Map<String, String> files) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(files).forEach((name, content) -> text.append("--- # file: " + name + "\n" + content + "\n"));
        return text.toString();
    }

    @Test
    void entriesApplyOnlyWithinTheirScope() throws InvalidRulesException {
        Rules rules = parse(PAY, """
                rules:
                  - {match: '{job=~"pay-(a|b)"}', expected_every: 1d}
                  - {match: '{}', labels: {team: payments}, max_groups: 5000}
                access: [{user: pay, may: admin}]
                """);

        assertThat(rules.labelsOf(GroupingKey.ofJob("pay-x"))).containsExactly(new Label("team", "payments"));
        assertThat(rules.labelsOf(GroupingKey.ofJob("web-x"))).containsExactly(new Label("team", "web"));
        assertThat(rules.expectedJobs()).containsExactly("pay-a", "pay-b");
        assertThat(rules.list().get(0).selector()).hasToString("{job=~\"pay-(a|b)\"}");
        Permissions pay = Permissions.of(rules, List.of("pay"));
        assertThat(pay.isAllowed(Permission.DELETE, GroupingKey.ofJob("pay-x"))).isTrue();
        assertThat(pay.isAllowedForAll(Permission.SCRAPE)).isFalse();
        assertThat(RulesCodec.decode(RulesCodec.encode(rules)).lines()).isEqualTo(rules.lines());
    }

    @Test
    void fileCannotLiftLimitOfOperator() throws InvalidRulesException {
        TestReplica replica = new TestReplica();
        replica.run(new Command.SetRules(parse(PAY, "rules: [{match: '{}', max_groups: 5000}]")));
        for (int i = 0; i < 100; i++) {
            replica.run(TestRules.put(GroupingKey.ofJob("pay-" + i), "m 1\n"));
        }

        assertThat(replica.run(TestRules.put(GroupingKey.ofJob("pay-x"), "m 1\n")))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.reason().text())
                                .startsWith("rule zz.yml:3 {} has max_groups: 100"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '`', textBlock = """
            {job=~"pay-.*"} § scopes: {web.yml: '{}'}                                    § 1:1: scopes: only one file may have this section
            {job=~"pay-.*"} § rules: [{match: 'job="web-a"', expected_every: 1d}]        § 1:9: match: job="web-a" is outside the scope
            {job=~"pay-.*"} § rules: [{match: 'job=~"pay-a|b"', expected_every: 1d}]     § 1:9: match: job="b" is outside the scope
            {job=~"pay-.*"} § access: [{user: a, match: 'job="web-a"', may: push}]       § 1:10: match: job="web-a" is outside the scope
            {team="pay"}    § rules: [{match: '{}', aggregate: true, drop_labels: team}] § 1:9: drop_labels: the scope of this file
            {job=~"pay-.*"} § rules: [{match: 'job=~"web-.*"', grace: 1h}]               § 1:9: match: job=~"web-.*" is outside the scope
            {team=~"pay.*"} § rules: [{match: 'job="web-a"', expected_every: 1m}]        § 1:9: match: the schedule expects {job="web-a"}
            {job=~"pay-.*"} § access: [{user: (anonymous), may: read}]                   § 1:10: access: this entry would open the web UI
            {team="pay"}    § rules: [{match: '{}', run_labels: team}]                   § 1:9: run_labels: the scope of this file
            {env!="prod"}   § rules: [{match: '{}', resource_labels: env}]               § 1:9: resource_labels: this key applies to a whole job
            """)
    void rejectsWhatWouldReachBeyondTheScope(String scope, String payments, String error) {
        assertThatThrownBy(() -> parse(scope, payments)).hasMessageStartingWith("payments.yml:" + error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '`', textBlock = """
            scopes: {a.yml: '{}', b.yml: '{}'}   § rules: []                      § op.yml:1:23: b.yml: this file has a scope, but is missing
            scopes: {}                           § rules: []                      § a.yml:1:1: this file has no scope; list it under scopes in op.yml
            scopes: {a.yml: '{}', op.yml: '{}'}  § rules: []                      § op.yml:1:23: op.yml: the file that sets the scopes has no scope
            scopes: {a.yml: 'job='}              § rules: []                      § op.yml:1:17: a.yml: matchers, at character
            scopes: {a.yml: {job="a"}}           § rules: []                      § op.yml:1:17:
            scopes: [a.yml]                      § rules: []                      § op.yml:1:9: scopes: expected a mapping
            scopes: {a.yml: 'job="a"'}           § access: [{user: a, may: push}] § a.yml:1:10: access: this entry would lock out
            """)
    void rejectsInconsistentSection(String operator, String team, String error) {
        assertThatThrownBy(() -> RulesParser.parse(join(Map.of("op.yml", operator, "a.yml", team))))
                .hasMessageStartingWith(error);
    }

    @Test
    void losingTheOperatorsFileIsAnOmission() {
        String team = "rules: [{match: '{}', expire_after: 1s}]";
        TestReplica replica = new TestReplica();
        replica.run(TestRules.set(join(Map.of("a.yml", team, "op.yml", "scopes: {a.yml: 'job=\"a\"'}"))));

        List<Omission> omissions = Omission.findAll(
                replica.view(), TestRules.set(join(Map.of("a.yml", team))).rules());

        assertThat(omissions).extracting(Omission::subject).containsExactly("the scope of \"a.yml\"");
        assertThat(Omission.findAll(
                        replica.view(),
                        TestRules.set(join(Map.of(
                                        "a.yml",
                                        team,
                                        "op.yml",
                                        omissions.get(0).explicitForm())))
                                .rules()))
                .isEmpty();
    }

    @Test
    void noFileChangesAnythingOutsideItsScope() throws InvalidRulesException {
        List<GroupingKey> keys = Lists.cartesianProduct(
                        List.of("pay-a", "pay-b", "pay", "web-a", "db"), List.of("", "pay", "web"), List.of("", "prod"))
                .stream()
                .map(values -> GroupingKey.of(Maps.filterValues(
                        Map.of("job", values.get(0), "team", values.get(1), "env", values.get(2)),
                        value -> !value.isEmpty())))
                .toList();
        int seeds = Seeds.count(400, 20_000);
        int valid = 0;
        for (int seed = 0; seed < seeds; seed++) {
            Random random = new Random(seed);
            String scope = pick(
                    random,
                    PAY,
                    "{team=\"pay\"}",
                    "{team=~\"pay.*\"}",
                    "{job=~\"pay-a|db\",env!=\"prod\"}",
                    "{job!~\"web-.*\"}");
            String file = randomFile(random);
            Rules without = parse(scope, "rules: []");
            Rules with;
            try {
                with = parse(scope, file);
            } catch (InvalidRulesException e) {
                assertThat(e.errors()).extracting(RulesError::file).contains("payments.yml");
                continue;
            }
            valid++;
            GroupSelector selector = without.lines().scopes().getOrDefault("payments.yml", GroupSelector.ALL);
            for (GroupingKey key : keys) {
                if (!selector.matches(key)) {
                    assertThat(describe(with, key))
                            .as("seed %d, %s with %s:%n%s", seed, key, scope, file)
                            .isEqualTo(describe(without, key));
                } else {
                    Set<String> dropped = with.aggregationOf(key)
                            .map(Aggregation::droppedLabels)
                            .orElse(Set.of());
                    assertThat(selector.matches(GroupingKey.of(key.labels().stream()
                                    .filter(label -> !dropped.contains(label.name()))
                                    .toList())))
                            .as("seed %d: %s is summed within the scope", seed, key)
                            .isTrue();
                }
            }
            assertThat(with.expectedJobs().stream().flatMap(job -> with.findExpectations(job).stream()))
                    .as(file)
                    .allMatch(expected -> selector.matches(expected.selector().commonKey()));
        }
        assertThat(valid).isGreaterThan(seeds / 5);
    }

    /** Lists everything that the rules decide about a group, and about the cluster as a whole. */
    private static List<Object> describe(Rules rules, GroupingKey key) {
        List<Object> facts = new ArrayList<>();
        IntStream.of(rules.index().findMatches(key)).mapToObj(rules.list()::get).forEach(facts::add);
        facts.add(rules.labelsOf(key));
        facts.add(rules.expiryOf(key));
        facts.add(rules.resourceLabelsOf(key.job(), SelectorMatcher.DIRECT));
        for (List<String> user :
                List.of(List.of("pay"), List.of("web"), List.of("ops"), Grant.UNAUTHENTICATED, List.<String>of())) {
            Permissions permissions = Permissions.of(rules, user);
            facts.add(permissions.canReadDetails(key));
            for (Permission permission : Permission.values()) {
                facts.add(List.of(
                        user,
                        permission,
                        permissions.isAllowed(permission, key),
                        permissions.isAllowedForAll(permission),
                        permissions.isAllowedForJob(permission, key.job())));
            }
        }
        return facts;
    }

    private static String randomFile(Random random) {
        StringBuilder text =
                new StringBuilder(random.nextInt(30) == 0 ? "scopes: {web.yml: '{}'}\nrules:\n" : "rules:\n");
        for (int i = random.nextInt(3); i >= 0; i--) {
            text.append("  - {match: '%s', %s}\n"
                    .formatted(
                            randomSelector(random),
                            pick(
                                    random,
                                    "expire_after: 1s",
                                    "expire_after: never",
                                    "labels: {team: pay}",
                                    "expected_every: 1m",
                                    "max_groups: 0",
                                    "aggregate: false",
                                    "aggregate: true, drop_labels: team",
                                    "aggregate: true, drop_labels: env",
                                    "resource_labels: env",
                                    "run_labels: team",
                                    "failed_when: 'm == 0'")));
        }
        return text
                + "access: [{user: '%s', match: '%s', may: %s}]"
                        .formatted(
                                pick(random, "pay", "web", "*", Grant.ANONYMOUS),
                                randomSelector(random),
                                pick(random, "push", "read", "delete", "admin"));
    }

    private static String randomSelector(Random random) {
        return Stream.generate(() -> pick(
                        random,
                        "job=\"pay-a\"",
                        "job=\"web-a\"",
                        "job=~\"pay-a|db\"",
                        "job=~\".*\"",
                        "job=~\".*-a\"",
                        "job=~\"pay-.*|web-.*\"",
                        "job=~\"pay-(?i)*\"",
                        "job=~\"pay-?\"",
                        "job!=\"db\"",
                        "job=\"\"",
                        "team=\"pay\"",
                        "team=\"\"",
                        "team=~\"pay|\"",
                        "team!=\"pay\"",
                        "env=\"prod\"",
                        "env=\"\""))
                .limit(random.nextInt(3))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
