/**
 * Reads, compares, hashes and writes texts and quantities, as editors and shells save them and as people read them.
 */
@NullMarked
package dev.quorumgate.common.text;

import org.jspecify.annotations.NullMarked;
