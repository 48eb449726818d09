/**
 * An immutable sorted map whose versions share structure. Each leaf can keep data that readers derive from it.
 *
 * <p>All views of the groups consist of such trees. A write copies one path, and a reader can keep a version as long as
 * it likes. Start at {@link dev.quorumgate.common.tree.SortedTree}.
 */
@NullMarked
package dev.quorumgate.common.tree;

import org.jspecify.annotations.NullMarked;
