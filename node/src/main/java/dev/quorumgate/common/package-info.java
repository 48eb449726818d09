/** General-purpose utilities. A class belongs here if another program could use it unchanged. */
@NullMarked
package dev.quorumgate.common;

import org.jspecify.annotations.NullMarked;
