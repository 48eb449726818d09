/** Members and replication. Higher-level packages write and read through {@code log}, and do not use Ratis. */
@NullMarked
package dev.quorumgate.cluster;

import org.jspecify.annotations.NullMarked;
