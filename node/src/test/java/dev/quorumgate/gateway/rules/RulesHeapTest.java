package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorumgate.cluster.alarms.RulesSizeEstimator;
import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;
import dev.quorumgate.state.rules.Rules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that rules are accepted only if the heap can hold them during a change. */
@Tag("slow")
class RulesHeapTest {
    private static final RulesBudget TINY = budget(24, 0);

    private RulesBudget budget = TINY;
    private Rules stored = Rules.NONE;
    private long nowNanos;

    @ParameterizedTest(name = "directory: {0}")
    @ValueSource(booleans = {false, true})
    void heapThatErrorNamesIsEnough(boolean isDirectory) throws InvalidRulesException {
        String text = scheduledJobs(1500, isDirectory);

        String error =
                String.valueOf(catchThrowableOfType(RulesTooLargeException.class, () -> RulesParser.parse(text, TINY))
                        .getMessage());

        assertThat(error).matches("the rules need a heap of about \\d+ MiB, and n1 has 24 MiB");
        int neededMib = Integer.parseInt(error.replaceAll("\\D*(\\d+).*", "$1"));
        assertThat(neededMib).isLessThan(48);
        assertThat(RulesParser.parse(text, budget(neededMib, 0)).list()).hasSize(1500);
    }

    @Test
    void defaultHeapHoldsMaximumOfRulesBesideRecommendedGroups() throws InvalidRulesException {
        Rules rules = RulesParser.parse(scheduledJobs(10_000, false), budget(198, 55));

        assertThat(RulesSizeEstimator.estimateBytes(rules) >> 20)
                .as("16.4 MiB were measured")
                .isBetween(15L, 18L);
    }

    @Test
    void storedDataCountsButSmallRulesFitIntoFullHeap() throws InvalidRulesException {
        RulesBudget full = budget(51, 40);

        assertThat(RulesParser.parse(scheduledJobs(200, true), full).list()).hasSize(200);
        assertThatThrownBy(() -> RulesParser.parse(scheduledJobs(1500, true), full))
                .hasMessageContaining("including 40 MiB for the stored data");
    }

    @Test
    void oversizedStoredRulesLeaveLessRoomButCanBeReplaced() throws InvalidRulesException {
        RulesBudget crowded = new RulesBudget("n1", 51 << 20, 0, 30 << 20);

        assertThat(RulesParser.parse(scheduledJobs(200, false), crowded).list()).hasSize(200);
        assertThatThrownBy(() -> RulesParser.parse(scheduledJobs(1500, false), crowded))
                .isInstanceOf(RulesTooLargeException.class);
    }

    @Test
    void yamlThatDoesNotFitIsNotParsed() {
        String text = "unknown: [" + "a,".repeat(50_000);

        assertThatThrownBy(() -> RulesParser.parse(text, TINY)).isInstanceOf(RulesTooLargeException.class);
        assertThatThrownBy(() -> RulesParser.parse(text)).hasMessageContaining("not valid YAML");
    }

    @Test
    void fileIsAcceptedOnceThereIsRoom(@TempDir Path directory) throws IOException {
        RulesFile file = pollOversizedFile(directory);
        assertThatThrownBy(file::requireValid).hasMessageContaining("need a heap of about");

        budget = budget(51, 0);
        poll(file);

        assertThat(file.problem()).isEmpty();
        assertThat(file.content().orElseThrow().rules().list()).hasSize(1500);
    }

    @Test
    void fileWithStoredTextNeedsNoRoom(@TempDir Path directory) throws Exception {
        RulesFile file = pollOversizedFile(directory);

        stored = RulesParser.parse(Files.readString(file.path()));
        poll(file);

        assertThat(file.problem()).isEmpty();
        assertThat(file.content().orElseThrow().rules()).isSameAs(stored);
    }

    private RulesFile pollOversizedFile(Path directory) throws IOException {
        Path path = Files.writeString(directory.resolve("rules.yml"), scheduledJobs(1500, false));
        RulesFile file = new RulesFile(path, () -> budget, () -> stored);
        poll(file);
        poll(file);
        assertThat(file.content()).isEmpty();
        assertThat(file.problem().orElseThrow()).contains("rules.yml': the rules need a heap of about", "-Xmx");
        return file;
    }

    private void poll(RulesFile file) {
        nowNanos += Duration.ofSeconds(5).toNanos();
        file.poll(nowNanos);
    }

    private static RulesBudget budget(long heapMib, long dataMib) {
        return new RulesBudget("n1", heapMib << 20, dataMib << 20, 0);
    }

    private static String scheduledJobs(int count, boolean isDirectory) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        (isDirectory && i % 50 == 0 ? "--- # file: " + i + ".yml\nrules:\n" : "") + """
                          - match: '{job="team-nightly-job-%d"}'
                            schedule: '30 12 * * *'
                            timezone: Europe/Berlin
                            grace: 30m
                            failed_when: 'errors_total > 0'
                            labels: {team: storage, severity: ticket, runbook: 'https://wiki.example/storage/nightly'}
                        """.formatted(i))
                .collect(Collectors.joining("", isDirectory ? "" : "rules:\n", ""));
    }
}
