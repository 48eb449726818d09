/**
 * Decompresses a push body and selects its parser. Each push format has a subpackage, and a case in
 * {@link dev.quorumgate.metrics.parse.PushBody}.
 */
@NullMarked
package dev.quorumgate.metrics.parse;

import org.jspecify.annotations.NullMarked;
