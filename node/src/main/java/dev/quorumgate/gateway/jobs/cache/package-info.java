/**
 * Lets requests share the results of job monitoring. A result is reused only for the same data and between the same
 * deadlines, so the cache never changes a response.
 */
@NullMarked
package dev.quorumgate.gateway.jobs.cache;

import org.jspecify.annotations.NullMarked;
