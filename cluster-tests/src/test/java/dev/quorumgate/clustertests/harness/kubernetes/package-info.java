/** Runs the real control plane of Kubernetes, with a stand-in for the kubelets. */
@NullMarked
package dev.quorumgate.clustertests.harness.kubernetes;

import org.jspecify.annotations.NullMarked;
