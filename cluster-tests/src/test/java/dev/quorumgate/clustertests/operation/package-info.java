/** Cluster tests for operator features: the CLI, certificates, alarms and alerts. */
@NullMarked
package dev.quorumgate.clustertests.operation;

import org.jspecify.annotations.NullMarked;
