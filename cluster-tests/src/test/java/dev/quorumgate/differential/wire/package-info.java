/** Requests and replies byte by byte, and a connection that sends them unchanged. */
@NullMarked
package dev.quorumgate.differential.wire;

import org.jspecify.annotations.NullMarked;
