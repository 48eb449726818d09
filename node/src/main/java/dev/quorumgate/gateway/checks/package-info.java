/**
 * Derives check keys, which identify a job's checks, by masking the generated values in grouping keys. Also formats
 * rules that match a check key.
 */
@NullMarked
package dev.quorumgate.gateway.checks;

import org.jspecify.annotations.NullMarked;
