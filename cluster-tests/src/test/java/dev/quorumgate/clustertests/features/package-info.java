/** Tests the features that the Pushgateway lacks: {@code /api/v2}, jobs, rules and aggregation. */
@NullMarked
package dev.quorumgate.clustertests.features;

import org.jspecify.annotations.NullMarked;
