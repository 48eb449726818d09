/** Tests of the scripts, packages, deployment files, and the commands in the documents. */
@NullMarked
package dev.quorumgate.clustertests.deployment;

import org.jspecify.annotations.NullMarked;
