/** Brings groups and series back from the trash and from backups. Start with {@link dev.quorumgate.state.restore.GroupMerge}, which has the rules. */
@NullMarked
package dev.quorumgate.state.restore;

import org.jspecify.annotations.NullMarked;
