/**
 * Writes a view as the answer to a scrape, at about the cost of copying the bytes.
 *
 * <p>Families are sorted by name and series by grouping key, and the families of the node are merged in. The text of each leaf of
 * a view is rendered and compressed once, and cached with a fingerprint of its values. So a scrape renders only the leaves
 * that have changed since the last one. {@code DESIGN.md} has the details. Start at {@link dev.quorumgate.scrape.Scrape}.
 */
@NullMarked
package dev.quorumgate.scrape;

import org.jspecify.annotations.NullMarked;
