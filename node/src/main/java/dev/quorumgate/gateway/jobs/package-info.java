/**
 * Whether jobs have run, and whether they worked. These are conclusions from a view and the time, and nothing here is stored.
 * {@code docs/internals/jobs.md} shows how the classes collect, judge and show.
 */
@NullMarked
package dev.quorumgate.gateway.jobs;

import org.jspecify.annotations.NullMarked;
