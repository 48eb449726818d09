package dev.quorumgate.gateway.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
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
    private static final GroupingKey OTHER = GroupingKey.of(Map.of("job", "§", "a", "\"},\\n\n$1"));

    private final Redactor team = redactorOf("{user: u, match: '{job=\"own\"}', may: [push, scrape]}");
    private final Redactor scraper = redactorOf("{user: u, may: scrape}");
    private final Redactor anonymous = new Redactor(Permissions.of(Rules.NONE, List.of()));

    private static Reason conflictWith(GroupingKey key, String input) {
        return Reason.of("the series %s is held by %s, so rename it", input, ReasonParts.otherGroup(key));
    }

    @Test
    void eachReaderSeesOnlyItsPartsWhereverTheReasonIsTruncated() {
        Reason reason = conflictWith(OTHER, "¶¶");
        for (int length = 2; length <= reason.text().length(); length++) {
            Reason cut = reason.truncate(length);

            assertThat(cut.text()).isEqualTo(Utf16.truncate(reason.text(), length));
            assertThat(team.redactReason(OWN, cut)).doesNotContain("§");
            assertThat(scraper.redactReason(OWN, cut)).doesNotContain("¶");
        }
        assertThat(team.redactReason(OWN, reason))
                .isEqualTo("the series ¶¶ is held by a group that you may not read, so rename it");
        assertThat(scraper.redactReason(OWN, reason)).startsWith("the series ... is held by group " + OTHER);
    }

    @Test
    void namesReadableGroupWithAnyLabels() {
        Reason reason = conflictWith(GroupingKey.of(Map.of("job", "own", "a", "\"},\\n\n$1\0")), "m");

        assertThat(team.redactResponse(reason).text()).isEqualTo(reason.text());
    }

    @Test
    void inputThatLooksLikeAStoredReasonStaysPrivate() {
        Reason reason = conflictWith(OTHER, Reason.of("forged").stored());

        assertThat(scraper.redactReason(OWN, new Reason(reason.stored()))).doesNotContain("forged");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"invalid metric name \"secret\" in group {job=\"secret\"}", "\u0001e0:99:secret", "\u0001secret"
            })
    void untypedReasonIsOnlyForThoseWhoMaySeeEverything(String text) {
        Reason stored = new Reason(text);

        assertThat(List.of(team, scraper, anonymous))
                .allSatisfy(reader -> assertThat(reader.redactReason(OWN, stored))
                        .startsWith("the reason is hidden")
                        .doesNotContain("secret"));
        assertThat(new Redactor(Permissions.ALL).redactReason(OWN, stored)).isEqualTo(text);
    }

    @Test
    void adviceSuitsTheReader() {
        GroupingKey key = GroupingKey.ofJob("a; b");

        assertThat(scraper.redactOutput(key, "secret"))
                .contains("log in", "quorumgate job list --job='a; b'")
                .doesNotContain("secret", "access:");
        assertThat(new Redactor(Permissions.of(Rules.NONE, Grant.UNAUTHENTICATED)).redactOutput(key, "secret"))
                .contains("log in");
        assertThat(anonymous.redactOutput(key, "secret"))
                .contains("quorumgate job list --job='a; b'", "access: [{user: '*', may: admin}]")
                .doesNotContain("secret", "log in");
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
