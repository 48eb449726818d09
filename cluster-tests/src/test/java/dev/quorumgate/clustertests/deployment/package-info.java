/** What is shipped beside the node: scripts, packages, deployment files, and the commands in the documents. */
@NullMarked
package dev.quorumgate.clustertests.deployment;

import org.jspecify.annotations.NullMarked;
