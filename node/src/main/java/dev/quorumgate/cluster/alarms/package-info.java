/**
 * The alarms of this node, and the watches that detect their causes. This package uses neither Raft nor a transport.
 * Start at {@link dev.quorumgate.cluster.alarms.AlarmRegistry}; {@code docs/internals/alarms.md} lists which watch raises
 * which alarm.
 */
@NullMarked
package dev.quorumgate.cluster.alarms;

import org.jspecify.annotations.NullMarked;
