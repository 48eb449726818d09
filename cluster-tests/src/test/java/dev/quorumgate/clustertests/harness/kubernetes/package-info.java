/** Runs a real Kubernetes control plane with simulated kubelets. */
@NullMarked
package dev.quorumgate.clustertests.harness.kubernetes;

import org.jspecify.annotations.NullMarked;
