/** Tests that run the commands of the chart's README on Kubernetes. */
@NullMarked
package dev.quorumgate.clustertests.kubernetes;

import org.jspecify.annotations.NullMarked;
