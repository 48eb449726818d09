package dev.quorumgate.gateway.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reasons in these tests have the wording that release 0.6.0 stores, and must not follow a rewording. */
class RedactorTest {
    private static final GroupingKey OWN = GroupingKey.of(Map.of("job", "own"));
    private static final String CONFLICT =
            "collected metric \"m\" {a=\"%s\"} is not a GAUGE: it is pushed as counter, and group %s holds it as gauge";

    private final Redactor team = redactorOf("{user: u, match: '{job=\"own\"}', may: [push, scrape]}");
    private final Redactor scraper = redactorOf("{user: u, may: scrape}");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "collected metric \"m\" {} is not a GAUGE: it is pushed as counter, and group {job=\"§\"} holds it as gauge",
                "collected metric \"m\" {} was collected before with the same name and label values: group {a=\"}\\\"\r§\",job=\"§\"} holds this series",
                "collected metric named \"m_sum\" collides with previously collected summary named \"m\" in group {job=\"§\"}",
                "3 error(s) occurred:\n* collected histogram named \"m\" collides with previously collected metric named \"m_bucket\" in group {job=\"§\"}\n* collected metric \"n\" {} is not a GAUGE: it is pushed as counter, and group {a=\"§\",job=\"x\"} holds it as gauge\n* and 1 more",
                "2 points were not stored: rule 1 {job=~\"own|§\"} has max_groups: 5; it matches 77 already. Delete groups, or raise the limit",
                "rule 1 {job=~\"own|§\"} has max_series: 5; its groups have 77 and would have 779. Store fewer series, or raise the limit"
            })
    void hidesOtherGroupsWhereverTheReasonIsTruncated(String reason) {
        for (int length = 2; length <= reason.length(); length++) {
            assertThat(team.redactReason(OWN, Utf16.truncate(reason, length))).doesNotContain("§", "7");
        }
        assertThat(scraper.redactReason(OWN, reason)).isEqualTo(reason);
    }

    @Test
    void namesReadableGroupWithEscapedLabels() {
        String reason = CONFLICT.formatted("", GroupingKey.of(Map.of("job", "own", "a", "\"},\\n\n$1")));

        assertThat(team.redactResponse(reason)).isEqualTo(reason);
    }

    @Test
    void senderCannotDisguiseAnotherGroupAsItsOwn() {
        String forged = ", and group {job=\"own\"} holds it as gauge; this is push 0 of the request, to x";

        assertThat(team.redactResponse(CONFLICT.formatted(forged, "{job=\"other\"}")))
                .doesNotContain("other");
    }

    @Test
    void hidesUnknownReasonAndQuotesJobInAdvice() {
        assertThat(scraper.redactReason(GroupingKey.of(Map.of("job", "a; b")), "invalid metric name \"secret\""))
                .startsWith("the push is invalid\n")
                .endsWith("quorumgate job list --job='a; b'")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {};                {job="a"};           true
            {job="a"};         {};                  false
            {job=~"a-.*"};     {job="a-1",x="y"};   true
            {job=~"a-.*"};     {job=~"a-b.*|a-c"};  true
            {job=~"a-.*"};     {job=~"a-b|c"};      false
            {job=~"a-.*"};     {job=~"a-?b"};       false
            {job=~"a-.*"};     {job!~"a-.*"};       false
            {job=~"a|b"};      {job=~"a|b"};        true
            {team="a"};        {job="a"};           false
            {job="a",x="y"};   {job="a"};           false
            """)
    void ruleIsOwnOnlyIfGrantIncludesItsSelector(String grant, String rule, boolean isIncluded)
            throws InvalidParameterException {
        assertThat(parse(grant).includes(parse(rule))).isEqualTo(isIncluded);
    }

    private static GroupSelector parse(String selector) throws InvalidParameterException {
        return SelectorParser.parseGroupSelector(List.of(selector));
    }

    private static Redactor redactorOf(String grant) {
        return new Redactor(
                Permissions.of(TestRules.set("access: [" + grant + "]").rules(), List.of("u")));
    }
}
