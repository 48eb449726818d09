/** Text utilities: decoding, comparing and escaping strings, and parsing and formatting durations and sizes. */
@NullMarked
package dev.quorumgate.common.text;

import org.jspecify.annotations.NullMarked;
