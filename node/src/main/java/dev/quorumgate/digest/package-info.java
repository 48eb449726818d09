/** Provides the hash function for files and request headers. */
@NullMarked
package dev.quorumgate.digest;

import org.jspecify.annotations.NullMarked;
