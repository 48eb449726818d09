/**
 * Decompresses the body of a push and selects its parser. Each push format has a package below this one, and a case in
 * {@link dev.quorumgate.metrics.parse.PushBody}.
 */
@NullMarked
package dev.quorumgate.metrics.parse;

import org.jspecify.annotations.NullMarked;
