/**
 * Offline operations on data directories: verifying and restoring backup files, and recovering from a loss of quorum.
 * Start at {@link dev.quorumgate.cluster.recovery.BackupRestorer}.
 *
 * <p>{@code BackupRestorer} creates a data directory from a backup file. {@code Recovery} creates a new cluster from
 * the directories that survive a loss of quorum. Neither edits a Ratis log. {@code docs/reference/recovery.md}
 * describes the procedures.
 *
 * <h2>Restore</h2>
 *
 * <p>A restored directory has a new cluster ID, which is derived from the file's SHA-256 and the member list, unless
 * the cluster has a single member.
 *
 * <p><b>A member cannot be restored twice,</b> because it would forget its vote. The other members record its directory
 * ID at its first startup, and reject any other directory.
 *
 * <p><b>Restoring a whole cluster twice</b> from the same file and member list produces the same cluster ID, so a
 * leftover member with a longer log would be dangerous. However, bootstrap needs all members. The leftover member does
 * not recognize the new directories, and all members stop.
 *
 * <p>{@code RaftStorageInitializer} describes the directory's content.
 *
 * <h2>Loss of quorum</h2>
 *
 * <p>{@code recover plan} locks each directory, loads its newest usable snapshot, and replays the log with the real
 * state machine ({@code LogReplay}). It stops at the first corrupt or missing entry. Any other read error, such as
 * missing permissions or a newer format, fails the plan, because continuing could discard intact data.
 *
 * <p><b>The best directory</b> is the one that Raft would elect: its log ends with the highest term, and then the
 * highest index.
 *
 * <ul>
 *   <li>Unacknowledged entries at the end are kept. They look the same as acknowledged entries, and a leader would
 *       commit them too.
 *   <li>Membership is taken from this log, which contains every committed configuration ({@code RecoveryPlan}).
 * </ul>
 *
 * <p><b>Guarantee.</b> If every possible quorum includes an intact directory, no acknowledged entry is lost. Otherwise,
 * an unknown number of entries after the reported index may be lost. A directory is not intact if it is corrupt, never
 * participated, belongs to a removed member, has lost its vote, or has neither a snapshot nor a log.
 *
 * <p><b>{@code recover apply}</b> replays the log again, checks the result against the plan, and replaces the data
 * directory ({@code Recovery}). While the old copy exists, a second {@code recover apply} is rejected, unless the new
 * log has an entry that cannot be applied.
 *
 * <p>The command requires {@code --force CLUSTER_ID} in these cases:
 *
 * <ul>
 *   <li><b>A quorum is still available,</b> counting the given directories and the running nodes together. Starting the
 *       stopped nodes is enough, and a new cluster would exclude the other members.
 *   <li><b>The cluster is running,</b> so a recovery would cause a split brain ({@code RunningVoters}).
 *   <li><b>The best directory is corrupt.</b> A better copy may exist.
 *   <li><b>The new cluster would stop again</b> at an entry that cannot be applied.
 * </ul>
 *
 * <h2>Entries that cannot be applied</h2>
 *
 * <p>A running node never skips an entry, because a fault may affect only some replicas, which would then diverge. A
 * recovery decides once, and all members restore its result. Skipping requires {@code --skip-failed}, even with
 * {@code --force}.
 *
 * <p>{@code SkippingExecutor} finds the failing command by bisection, and replaces it with a no-op. An undecodable
 * command in a known format is also skipped, and listed without its groups ({@code PartiallyDecodedEntry}). If the
 * final state cannot be saved and loaded, a second replay finds the cause. This needs a usable earlier snapshot and the
 * subsequent log, or the whole log.
 *
 * <p>If anything was skipped, the plan reports {@code remaining_error} if the next entry or backlog step
 * ({@code docs/internals/state-machine.md#work-limits}) would fail. Later commands are reevaluated, so a push that was
 * rejected or deferred because of the skipped command may now take effect.
 */
@NullMarked
package dev.quorumgate.cluster.recovery;

import org.jspecify.annotations.NullMarked;
