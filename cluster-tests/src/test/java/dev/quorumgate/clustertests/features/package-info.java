/** What a Pushgateway does not have: {@code /api/v2}, jobs, rules and sums. */
@NullMarked
package dev.quorumgate.clustertests.features;

import org.jspecify.annotations.NullMarked;
