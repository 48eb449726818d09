/**
 * Writes a state view as a scrape response, at about the cost of copying the bytes.
 *
 * <p>Families are sorted by name and series by grouping key, and the node's own families are merged in. Blocks of
 * series are rendered and compressed while they are sent, and cached within a memory budget. A scrape therefore renders
 * only the blocks that have changed since the previous scrape, or that did not fit in the cache. See
 * {@code docs/internals/scrape.md} for details. Start at {@link dev.quorumgate.gateway.scrape.Scrape}.
 */
@NullMarked
package dev.quorumgate.gateway.scrape;

import org.jspecify.annotations.NullMarked;
