/** Both promises while processes die, freeze or stop, and while networks fail. {@code ChaosTest} mixes all faults. */
@NullMarked
package dev.quorumgate.clustertests.faults;

import org.jspecify.annotations.NullMarked;
