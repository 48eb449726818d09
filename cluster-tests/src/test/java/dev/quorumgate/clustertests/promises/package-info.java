/** The comparison with earlier builds: what they offered keeps working. */
@NullMarked
package dev.quorumgate.clustertests.promises;

import org.jspecify.annotations.NullMarked;
