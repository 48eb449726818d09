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
    static Report of(Path file, BackupFile.Facts facts) {
        BackupManifest manifest = facts.manifest();
        return new Report()
                .fact("file", Cell.of(file.toString()))
                .fact("index", Cell.of(manifest.position().index()))
                .fact("term", Cell.of(manifest.position().term()))
                .fact("groups", Cell.of(manifest.groups()))
                .fact("series", Cell.of(StateView.pushedSeries(manifest.series(), manifest.groups())))
                .fact("hash", Cell.hash(facts.hash()))
                .fact("taken", Cell.time(manifest.taken(), Instant.now()))
                .fact("cluster_id", Cell.of(manifest.clusterId()))
                .fact("node", Cell.of(manifest.node()))
                .fact("members", Cell.of(manifest.members(), String.join(", ", manifest.members())))
                .fact("version", Cell.of(manifest.version()))
                .fact("records", Cell.of(facts.records()))
                .fact("bytes", "size", Cell.bytes(facts.bytes()))
                .fact("sha256", Cell.of(facts.sha256()));
    }

    /**
     * Returns a warning if the restored rules name users, but the start flags lack {@code --web.config.file}. A backup
     * does not contain the web configuration.
     */
    static Optional<String> neededUsers(BackupRestorer restore, List<String> startFlags) {
        List<String> users = AccessUserCheck.of(restore.rules()).named();
        return users.isEmpty() || startFlags.stream().anyMatch(flag -> flag.startsWith("--web.config.file="))
                ? Optional.empty()
                : Optional.of("warning: the access rules name " + AccessUserCheck.quoted(users)
                        + ", and a backup contains no passwords; add the --web.config.file of the old nodes to the"
                        + " start command, or clients get 403");
    }

    /**
     * Returns a warning if the backup's cluster time is at least a minute in the future, which would freeze the time of
     * a restored cluster.
     */
    static Optional<String> futureTimes(BackupFile.Facts facts) {
        Duration ahead = Duration.between(
                Instant.now(),
                Instant.EPOCH.plusNanos(facts.manifest().position().timeNanos()));
        return ahead.toMinutes() < 1
                ? Optional.empty()
                : Optional.of("warning: the cluster time in this backup is " + Quantities.shortText(ahead)
                        + " ahead of this machine's clock; see 'quorumgate backup rewind --help'");
    }

    static void requireFile(Path file) {
        if (!Files.isRegularFile(file)) {
            throw CliException.noSuchFile(file);
        }
    }
}
