package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TotalsReplica.post;

import dev.quorumgate.admin.cli.importing.BackupImportCommands;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios that restore data from the trash, a backup or another gateway. {@code RecordFormats} records their logs as
 * compatibility fixtures; they are not regular tests.
 */
class RestoreScenes {
    private static final GroupingKey JOB = key("etl");

    private final TotalsReplica cluster = new TotalsReplica();
    private final TestReplica replica = cluster.replica;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restoresManyDeletedSeriesInChunks(boolean isAggregated) {
        cluster.setRule("aggregate: " + isAggregated);
        cluster.push(
                JOB,
                IntStream.range(0, 600)
                                .mapToObj(i -> "c_total{n=\"" + i + "\"} 1;")
                                .collect(Collectors.joining()) + "c_total 1");
        long deletion = cluster.delete(JOB, "c_total", "n=").deletionId();
        cluster.push(JOB, "c_total{n=\"7\"} 2");
        cluster.restore(JOB, deletion);
    }

    @Test
    void restoresMetricWhoseTypeChangedAtSameTimestamp() throws Exception {
        cluster.push(JOB, "m{n=\"1\"} 1;m{n=\"2\"} 1");
        List<? extends Command> backup = backupCommands();
        long deletion = cluster.delete(JOB, "m", "1").deletionId();
        cluster.push(JOB, "# TYPE m counter;m 1");
        cluster.restore(JOB, deletion);
        backup.forEach(replica::run);
    }

    @Test
    void importsBackupIntoPartlyDeletedGroup() throws Exception {
        cluster.push(JOB, "a{n=\"1\"} 1;a{n=\"2\"} 1;b 1");
        List<? extends Command> backup = backupCommands();
        cluster.delete(JOB, "a", "1");
        cluster.delete(JOB, "b", "");
        backup.forEach(replica::run);
    }

    @Test
    void importsOlderThenNewerBackup() throws Exception {
        List<Command> backups = new ArrayList<>();
        for (int exitCode = 0; exitCode < 2; exitCode++) {
            replica.run(ScenarioReplica.exitPing(JOB, "", exitCode));
            backups.addAll(backupCommands());
            cluster.advanceSeconds(1);
        }
        replica.run(new Command.Wipe());
        backups.forEach(replica::run);
    }

    @ParameterizedTest
    @ValueSource(ints = {LogFormat.RULES, LogFormat.NEWEST})
    void importsSameGroupRepeatedly(int format) {
        replica.useFormat(format);
        for (String text : List.of("m 1", "m 1", "m 2")) {
            replica.run(((Command.Push) TestRules.put(JOB, text + "\n")).asImport(new Command.ImportMetadata(5, 0)));
        }
        cluster.push(JOB, "m 3");
        replica.run(post(JOB, "m 1").asImport(new Command.ImportMetadata(5, 0)));
    }

    @Test
    void writesToGroupingKeyTooLongForRuleMatching() throws Exception {
        GroupingKey key = key("x".repeat(5000));
        ScenarioReplica stage = new ScenarioReplica();
        stage.run(post(key, "m 1"));
        Group group = Objects.requireNonNull(stage.replica.view().byKey().get(key));
        stage.run(new Command.Wipe(), TestRules.set("rules: [{match: '{job=~\"x.*\"}', aggregate: true}]"));
        stage.run(ScenarioReplica.exitPing(key, "", 0), post(key, "m 1").asImport(new Command.ImportMetadata(5, 0)));
        stage.export(key.job(), 0);
        BackupImportCommands.of(group, TestReplica.START_NANOS).forEach(stage.replica::run);
    }

    private List<? extends Command> backupCommands() throws Exception {
        return BackupImportCommands.of(
                Objects.requireNonNull(replica.view().byKey().get(JOB)),
                replica.view().position().timeNanos());
    }
}
