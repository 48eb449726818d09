/** Raw HTTP requests and responses, and a connection that sends requests unchanged. */
@NullMarked
package dev.quorumgate.differential.wire;

import org.jspecify.annotations.NullMarked;
