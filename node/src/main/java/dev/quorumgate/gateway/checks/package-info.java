/**
 * Derives check keys, which identify a job's checks, by masking pod names and build numbers in grouping keys. Also
 * builds the alert labels and the rules for a check.
 */
@NullMarked
package dev.quorumgate.gateway.checks;

import org.jspecify.annotations.NullMarked;
