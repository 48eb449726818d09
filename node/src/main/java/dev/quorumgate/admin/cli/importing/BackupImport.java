package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.backup.BackupResolver;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.GroupBackupState.TotalsContext;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.storage.backup.CorruptBackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Imports the selected groups from a backup file that has already been checked for corruption.
 *
 * @param exportingJobs the jobs of the selected groups that have OTLP exports
 */
record BackupImport(
        Path file,
        BackupFile.NonGroupContent outline,
        Predicate<GroupingKey> selector,
        boolean hasOnlyDeletedGroups,
        Set<String> exportingJobs) {
    /**
     * The result of importing one group from a backup.
     *
     * @param refusal why the cluster rejected the group, or empty if the group was accepted
     */
    record ImportedGroup(
            GroupingKey key, int families, long series, Set<BackupEffect> effects, Optional<String> refusal) {}

    /**
     * Opens and validates a backup file. If the path is a directory, uses this cluster's newest backup that contains a
     * selected group. A backup taken after their deletion still has their runs, and is only the last resort.
     */
    static BackupImport open(Path path, String clusterId, Predicate<GroupingKey> selector, Consumer<String> warnings)
            throws IOException {
        if (!Files.isDirectory(path)) {
            return openIfMatching(path, selector)
                    .orElseThrow(() -> new CliException(ExitCode.NOT_FOUND, "'" + path + "' has no matching group"));
        }
        List<BackupResolver.FoundBackup> backups = BackupResolver.listBackups(path, warnings);
        Optional<BackupImport> afterDeletion = Optional.empty();
        for (BackupResolver.FoundBackup backup : backups) {
            Optional<BackupImport> found = backup.manifest().clusterId().equals(clusterId)
                    ? openIfMatching(backup.file(), selector)
                    : Optional.empty();
            if (found.isPresent() && !found.get().hasOnlyDeletedGroups) {
                return found.get();
            }
            afterDeletion = afterDeletion.or(() -> found);
        }
        if (afterDeletion.isPresent()) {
            return afterDeletion.get();
        }
        throw new CliException(
                ExitCode.NOT_FOUND,
                backups.stream()
                                .anyMatch(
                                        backup -> backup.manifest().clusterId().equals(clusterId))
                        ? "no backup in '" + path + "' has a matching group; check --job and --match"
                        : "'" + path + "' has no backup of this cluster (" + clusterId + ")"
                                + BackupResolver.describeNewestPerCluster(backups));
    }

    private static Optional<BackupImport> openIfMatching(Path file, Predicate<GroupingKey> selector)
            throws IOException {
        boolean[] hasMatch = {false};
        Set<String> exportingJobs = new HashSet<>();
        try {
            BackupFile.NonGroupContent outline = BackupFile.readGroups(file, group -> {
                boolean isSelected = selector.test(group.key());
                hasMatch[0] |= isSelected;
                if (isSelected && group.hasExports()) {
                    exportingJobs.add(group.key().job());
                }
            });
            List<Group> tombstones = outline.rest().selectTombstones(selector, Set.of());
            boolean hasOnlyDeleted = !hasMatch[0] && tombstones.stream().noneMatch(Group::isExpired);
            return hasMatch[0] || !tombstones.isEmpty()
                    ? Optional.of(new BackupImport(file, outline, selector, hasOnlyDeleted, exportingJobs))
                    : Optional.empty();
        } catch (CorruptBackupException e) {
            throw new CliException(ExitCode.FAILED, "nothing was imported from '" + file + "': " + e.getMessage());
        }
    }

    /** Sends the selected groups and group tombstones to the cluster, and reports the result for each. */
    void run(BatchSender sender, String clusterId, Consumer<ImportedGroup> onResult) throws IOException {
        SenderUploader processes = new SenderUploader(sender, savedAtNanos());
        // A cluster still knows the processes of its own backup.
        if (!exportingJobs.isEmpty() && !outline.manifest().clusterId().equals(clusterId)) {
            processes.upload(file, exportingJobs);
        }
        Set<String> storedJobs = new HashSet<>();
        BackupFile.readGroups(file, group -> {
            if (selector.test(group.key())) {
                if (outline.rest().settingsByJob().containsKey(group.key().job())) {
                    storedJobs.add(group.key().job());
                }
                importGroup(group, processes, sender, replies -> onResult.accept(toResult(group, replies)));
            }
        });
        for (Group group : outline.rest().selectTombstones(selector, storedJobs)) {
            sender.add(
                    toRequests(group, true, TotalsContext.NONE), replies -> onResult.accept(toResult(group, replies)));
        }
        sender.flush();
    }

    private void importGroup(
            Group group, SenderUploader processes, BatchSender sender, Consumer<List<PushReply>> onDone) {
        String job = group.key().job();
        Optional<String> error = processes.findError(job).filter(any -> group.hasExports());
        if (error.isPresent()) {
            onDone.accept(List.of(PushReply.newBuilder().setText(error.get()).build()));
        } else {
            sender.add(
                    toRequests(group, false, new TotalsContext(needsRule(group), processes.overlaps(job), List.of())),
                    onDone);
        }
    }

    /** Returns whether the group has totals of pushes. Exports are added up without a rule. */
    private boolean needsRule(Group group) {
        return outline.rest().rules().aggregationOf(group.key()).isPresent()
                && !group.lacksOrigins()
                && GroupSplitter.selectPushedFamilies(group).stream()
                        .anyMatch(family -> !family.origin().isExport());
    }

    private long savedAtNanos() {
        return outline.manifest().position().timeNanos();
    }

    private List<PushRequest> toRequests(Group group, boolean isTombstone, TotalsContext totals) {
        return GroupSplitter.toRequests(
                group,
                new GroupSplitter.Context(
                        savedAtNanos(),
                        isTombstone,
                        Optional.ofNullable(
                                outline.rest().settingsByJob().get(group.key().job())),
                        totals,
                        outline.rest().failures().getOrDefault(group.key(), List.of())));
    }

    private static ImportedGroup toResult(Group group, List<PushReply> replies) {
        Set<BackupEffect> effects = EnumSet.noneOf(BackupEffect.class);
        Optional<String> refusal = Optional.empty();
        for (PushReply reply : replies) {
            if (reply.getStatus() != BatchSender.STATUS_OK) {
                refusal = Optional.of(reply.getText());
            }
            Stream.of(BackupEffect.values())
                    .filter(effect -> reply.getBackupEffectsList().contains(effect.name()))
                    .forEach(effects::add);
        }
        return new ImportedGroup(
                group.key(), group.families().size(), group.families().seriesCount(), effects, refusal);
    }
}
