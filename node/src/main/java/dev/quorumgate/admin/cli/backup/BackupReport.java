package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.cluster.recovery.BackupRestorer;
import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds the report and the warnings that the backup and recovery commands share. */
final class BackupReport {
    private BackupReport() {}

    /** Returns a report with the backup's metadata, size and checksum. */
    static Report of(Path file, BackupFile.Metadata facts) {
        BackupManifest manifest = facts.manifest();
        return new Report()
                .addField("file", Cell.of(file.toString()))
                .addField("index", Cell.of(manifest.position().index()))
                .addField("term", Cell.of(manifest.position().term()))
                .addField("groups", Cell.of(manifest.groups()))
                .addField("series", Cell.of(StateView.pushedSeriesCount(manifest.series(), manifest.groups())))
                .addField("hash", Cell.ofHash(facts.stateHash()))
                .addField("taken", Cell.ofTime(manifest.takenAt(), Instant.now()))
                .addField("cluster_id", Cell.of(manifest.clusterId()))
                .addField("node", Cell.of(manifest.node()))
                .addField("members", Cell.of(manifest.members(), String.join(", ", manifest.members())))
                .addField("version", Cell.of(manifest.version()))
                .addField("records", Cell.of(facts.records()))
                .addField("bytes", "size", Cell.ofBytes(facts.bytes()))
                .addField("sha256", Cell.of(facts.sha256()));
    }

    /**
     * Returns a warning if the restored rules name users, but the start flags lack {@code --web.config.file}. A backup
     * does not contain the web configuration.
     */
    static Optional<String> missingUsersWarning(BackupRestorer restorer, List<String> startFlags) {
        List<String> users = AccessUserCheck.of(restorer.rules()).namedUsers();
        return users.isEmpty() || startFlags.stream().anyMatch(flag -> flag.startsWith("--web.config.file="))
                ? Optional.empty()
                : Optional.of("warning: the access rules name " + AccessUserCheck.quoteNames(users)
                        + ", and a backup contains no passwords; add the --web.config.file of the old nodes to the"
                        + " start command, or clients get 403");
    }

    /**
     * Returns a warning if the backup's cluster time is at least a minute in the future, which would freeze the time of
     * a restored cluster.
     */
    static Optional<String> futureTimeWarning(BackupFile.Metadata facts) {
        Duration ahead = Duration.between(
                Instant.now(),
                Instant.EPOCH.plusNanos(facts.manifest().position().timeNanos()));
        return ahead.toMinutes() < 1
                ? Optional.empty()
                : Optional.of("warning: the cluster time in this backup is " + Quantities.formatShortDuration(ahead)
                        + " ahead of this machine's clock; see 'quorumgate backup rewind --help'");
    }

    static void requireFile(Path file) {
        if (!Files.isRegularFile(file)) {
            throw CliException.noSuchFile(file);
        }
    }
}
