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

/** The common output of the commands for backup files. */
final class BackupReport {
    private BackupReport() {}

    /** Adds the facts of a backup. */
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

    /** A warning if the restored rules name users, because a backup does not contain the web configuration. */
    static Optional<String> neededUsers(BackupRestorer restore, List<String> startFlags) {
        List<String> users = AccessUserCheck.of(restore.rules()).named();
        return users.isEmpty() || startFlags.stream().anyMatch(flag -> flag.startsWith("--web.config.file="))
                ? Optional.empty()
                : Optional.of("warning: the access rules name " + AccessUserCheck.quoted(users)
                        + ", and a backup contains no passwords; add the --web.config.file of the old nodes to the"
                        + " start command, or clients get 403");
    }

    /** A warning if a cluster from this backup would have its time frozen. */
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
