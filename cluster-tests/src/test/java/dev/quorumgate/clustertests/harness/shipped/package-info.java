/** Test helpers that parse and run the shipped deployment files and the commands in the manual. */
@NullMarked
package dev.quorumgate.clustertests.harness.shipped;

import org.jspecify.annotations.NullMarked;
