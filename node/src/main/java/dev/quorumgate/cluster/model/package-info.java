/**
 * The types for operators: members, the state of nodes, and the failures of operations on the cluster. Start at
 * {@link dev.quorumgate.cluster.model.InitialMembers}.
 */
@NullMarked
package dev.quorumgate.cluster.model;

import org.jspecify.annotations.NullMarked;
