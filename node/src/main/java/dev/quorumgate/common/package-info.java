/** Helpers that know nothing of the product. A class belongs here if another program could use it unchanged. */
@NullMarked
package dev.quorumgate.common;

import org.jspecify.annotations.NullMarked;
