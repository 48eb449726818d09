/** Networks and disks that a test can cut, slow down or fill. */
@NullMarked
package dev.quorumgate.clustertests.harness.machine;

import org.jspecify.annotations.NullMarked;
