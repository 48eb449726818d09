/**
 * Imports groups from a Pushgateway or a backup. Start at {@link dev.quorumgate.admin.cli.importing.ImportCommand}.
 *
 * <p>{@code quorumgate import} reads a running Pushgateway or its persistence file, and sends each group to the cluster
 * as one replacing push. {@code docs/migration.md} describes the behavior.
 *
 * <p><b>Groups travel in batches,</b> because a call and a log entry each cost more than a small group. The pushes of a
 * batch remain independent commands with their own results. {@code BatchSender} sends one batch at a time.
 *
 * <h2>Import from a Pushgateway</h2>
 *
 * <p><b>{@code GroupReader} combines the query API with a scrape.</b> The API returns a consistent state with exact
 * values, but lacks exemplars, units, created timestamps and native histogram schemas. If a series needs these details
 * but differs between the two responses, it is skipped and reported.
 *
 * <p><b>The scrape may fail,</b> because a Pushgateway without its consistency check can store data that it cannot
 * expose. The import then uses only the API, and reports what is missing.
 *
 * <p><b>Groups keep their push times.</b> Resetting {@code push_time_seconds} would delay the alert for a job that has
 * stopped. {@code ImportExecutor} and {@code ImportedKeys} preserve newer changes in this cluster. An identical group
 * is not rewritten, so its TTL is not renewed.
 *
 * <p><b>A rejected group records no failure,</b> because the job itself did not push.
 *
 * <p><b>Totals are added only if the user asks.</b> The source may still accept pushes, and its totals have no creation
 * time that would show an overlap with ours.
 *
 * <h2>Import from a backup</h2>
 *
 * <p>{@code BackupImport} reads the file twice: first to detect corruption, then to send the groups. The node validates
 * them like pushes, but always allows UTF-8 names. {@code GroupMerge} merges them into the current groups. This needs
 * log format 8, or format 9 for ping settings.
 *
 * <p><b>Imports are idempotent,</b> because a total's creation time shows whether it already includes the saved counts
 * ({@code RestoredTotalsMerger}). Gauges have no creation time, so an import does not sum them. Undoing a deletion
 * does, because a later series cannot include the deleted counts.
 *
 * <p><b>When in doubt, the import undercounts.</b> If a total was lost twice, import the newer backup first: after
 * importing the older backup, the total appears to include both.
 */
@NullMarked
package dev.quorumgate.admin.cli.importing;

import org.jspecify.annotations.NullMarked;
