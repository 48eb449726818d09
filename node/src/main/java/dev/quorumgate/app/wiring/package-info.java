/** Implements the interfaces of one room with the parts of others. */
@NullMarked
package dev.quorumgate.app.wiring;

import org.jspecify.annotations.NullMarked;
