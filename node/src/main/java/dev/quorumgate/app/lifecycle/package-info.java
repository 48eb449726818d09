/** Announces the start of a node, and stops it: cleanly on request, and at once after a fault. */
@NullMarked
package dev.quorumgate.app.lifecycle;

import org.jspecify.annotations.NullMarked;
