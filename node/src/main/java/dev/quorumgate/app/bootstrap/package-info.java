/** Decides from the data directory and the flags whether a node creates a cluster, joins one or returns to one. */
@NullMarked
package dev.quorumgate.app.bootstrap;

import org.jspecify.annotations.NullMarked;
