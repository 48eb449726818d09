/**
 * Whether jobs have run, and whether their pushes were accepted. These are conclusions from a view, and nothing here is
 * stored.
 */
@NullMarked
package dev.quorumgate.gateway.jobs;

import org.jspecify.annotations.NullMarked;
