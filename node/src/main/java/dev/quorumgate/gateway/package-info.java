/**
 * What a node does for its clients, without any protocol. {@code http} and {@code admin} translate requests into calls
 * of these packages.
 */
@NullMarked
package dev.quorumgate.gateway;

import org.jspecify.annotations.NullMarked;
