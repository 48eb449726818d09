/**
 * Encodes and decodes log entries, and the values that both the log and the store contain. Start at
 * {@link dev.quorumgate.storage.codec.CommandCodec}.
 */
@NullMarked
package dev.quorumgate.storage.codec;

import org.jspecify.annotations.NullMarked;
