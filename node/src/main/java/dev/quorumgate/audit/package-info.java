/** Logs who has removed or copied data, or changed the cluster. */
@NullMarked
package dev.quorumgate.audit;

import org.jspecify.annotations.NullMarked;
