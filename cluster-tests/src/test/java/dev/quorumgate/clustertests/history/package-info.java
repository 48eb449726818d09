/**
 * Load generators, and consistency checks of the responses that they receive. Start at
 * {@link dev.quorumgate.clustertests.history.History}.
 */
@NullMarked
package dev.quorumgate.clustertests.history;

import org.jspecify.annotations.NullMarked;
