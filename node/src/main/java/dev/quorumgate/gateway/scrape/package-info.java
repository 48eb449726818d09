/**
 * Writes a view as the answer to a scrape, at about the cost of copying the bytes.
 *
 * <p>Families are sorted by name and series by grouping key, and the families of the node are merged in. Blocks of
 * series are rendered and compressed while they are sent, and cached within a budget. So a scrape renders only the
 * blocks that have changed since the last one, or that did not fit. {@code docs/internals/scrape.md} has the details.
 * Start at {@link dev.quorumgate.gateway.scrape.Scrape}.
 */
@NullMarked
package dev.quorumgate.gateway.scrape;

import org.jspecify.annotations.NullMarked;
