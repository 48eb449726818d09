/** Helpers for futures, for threads that own state, and for time. */
@NullMarked
package dev.quorumgate.common.concurrent;

import org.jspecify.annotations.NullMarked;
