/** Decides from the data directory and the flags whether a starting node bootstraps, joins or rejoins a cluster. */
@NullMarked
package dev.quorumgate.app.bootstrap;

import org.jspecify.annotations.NullMarked;
