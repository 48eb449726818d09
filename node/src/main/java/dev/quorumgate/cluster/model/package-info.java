/**
 * The types for cluster administration: members, node status, and the exceptions of cluster operations. Start at
 * {@link dev.quorumgate.cluster.model.InitialMembers}.
 */
@NullMarked
package dev.quorumgate.cluster.model;

import org.jspecify.annotations.NullMarked;
