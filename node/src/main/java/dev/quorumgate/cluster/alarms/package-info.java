/**
 * This node's alarms, and the monitors that detect their causes. This package uses neither Raft nor a transport. Start
 * at {@link dev.quorumgate.cluster.alarms.AlarmRegistry}; {@code docs/internals/alarms.md} explains the design.
 */
@NullMarked
package dev.quorumgate.cluster.alarms;

import org.jspecify.annotations.NullMarked;
