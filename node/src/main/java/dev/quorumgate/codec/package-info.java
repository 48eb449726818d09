/** Encodes the values that both the log and the store contain. */
@NullMarked
package dev.quorumgate.codec;

import org.jspecify.annotations.NullMarked;
