/** Concurrency utilities: futures, executors, rate limiting and time measurement. */
@NullMarked
package dev.quorumgate.common.concurrent;

import org.jspecify.annotations.NullMarked;
