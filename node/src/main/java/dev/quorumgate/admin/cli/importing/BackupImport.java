package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.backup.BackupResolver;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.storage.backup.DamagedBackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Imports the selected groups from a backup file that has already been checked for corruption. */
record BackupImport(Path file, BackupFile.Outline outline, Predicate<GroupingKey> selected) {
    /**
     * The result of importing one group from a backup.
     *
     * @param refusal why the cluster rejected the group, or empty if the group was accepted
     */
    record Imported(
            GroupingKey key,
            int families,
            long series,
            boolean hasExports,
            Set<BackupEffect> effects,
            Optional<String> refusal) {}

    /**
     * Opens and validates a backup file. If the path is a directory, uses this cluster's newest backup that contains a
     * selected group.
     */
    static BackupImport open(Path path, String clusterId, Predicate<GroupingKey> selected, Consumer<String> warnings)
            throws IOException {
        if (!Files.isDirectory(path)) {
            return checked(path, selected)
                    .orElseThrow(() -> new CliException(ExitCode.NOT_FOUND, "'" + path + "' has no matching group"));
        }
        List<BackupResolver.Found> all = BackupResolver.in(path, warnings);
        for (BackupResolver.Found each : all) {
            Optional<BackupImport> found =
                    each.manifest().clusterId().equals(clusterId) ? checked(each.file(), selected) : Optional.empty();
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw new CliException(
                ExitCode.NOT_FOUND,
                all.stream().anyMatch(each -> each.manifest().clusterId().equals(clusterId))
                        ? "no backup in '" + path + "' has a matching group; check --job and --match"
                        : "'" + path + "' has no backup of this cluster (" + clusterId + ")"
                                + BackupResolver.newestOfEachCluster(all));
    }

    private static Optional<BackupImport> checked(Path file, Predicate<GroupingKey> selected) throws IOException {
        boolean[] hasMatch = {false};
        try {
            BackupFile.Outline outline =
                    BackupFile.readGroups(file, group -> hasMatch[0] |= selected.test(group.key()));
            return hasMatch[0] || !outline.rest().gone(selected, Set.of()).isEmpty()
                    ? Optional.of(new BackupImport(file, outline, selected))
                    : Optional.empty();
        } catch (DamagedBackupException e) {
            throw new CliException(ExitCode.FAILED, "nothing was imported from '" + file + "': " + e.getMessage());
        }
    }

    /**
     * Sends the selected groups and group tombstones to the cluster, and reports the result for each.
     *
     * @param cluster performs the push RPC; must be thread-safe
     */
    void run(Function<PushRequest, PushReply> cluster, Consumer<Imported> results) throws IOException {
        try (CallPipeline<Imported> calls = new CallPipeline<>(results)) {
            Set<String> storedJobs = new HashSet<>();
            BackupFile.readGroups(file, group -> {
                if (selected.test(group.key())) {
                    if (outline.rest().settingsOfJobs().containsKey(group.key().job())) {
                        storedJobs.add(group.key().job());
                    }
                    calls.submit(() -> send(cluster, group, false));
                }
            });
            outline.rest().gone(selected, storedJobs).forEach(group -> calls.submit(() -> send(cluster, group, true)));
            calls.finish();
        }
    }

    private Imported send(Function<PushRequest, PushReply> cluster, Group group, boolean isGone)
            throws InterruptedException {
        Set<BackupEffect> effects = EnumSet.noneOf(BackupEffect.class);
        Optional<String> refusal = Optional.empty();
        for (PushRequest part : GroupSplitter.of(
                group,
                new GroupSplitter.Context(
                        outline.manifest().position().timeNanos(),
                        isGone,
                        Optional.ofNullable(
                                outline.rest().settingsOfJobs().get(group.key().job()))))) {
            PushReply reply = GroupUploader.reply(cluster, part);
            if (reply.getStatus() != GroupUploader.STATUS_OK) {
                refusal = Optional.of(reply.getText());
                break;
            }
            Stream.of(BackupEffect.values())
                    .filter(effect -> reply.getBackupEffectsList().contains(effect.name()))
                    .forEach(effects::add);
        }
        return new Imported(
                group.key(),
                group.families().size(),
                group.families().seriesCount(),
                group.hasExports(),
                effects,
                refusal);
    }
}
