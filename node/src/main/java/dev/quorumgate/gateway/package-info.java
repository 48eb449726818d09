/**
 * The protocol-independent services that a node provides to its clients. The {@code http} and {@code admin} packages
 * translate requests into calls to these services.
 */
@NullMarked
package dev.quorumgate.gateway;

import org.jspecify.annotations.NullMarked;
