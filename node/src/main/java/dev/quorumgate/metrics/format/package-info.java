/** Names, numbers and strings, which all formats share. */
@NullMarked
package dev.quorumgate.metrics.format;

import org.jspecify.annotations.NullMarked;
