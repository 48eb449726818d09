/**
 * An immutable sorted map whose versions share structure. Each leaf can cache values that readers compute from it.
 *
 * <p>State views are built from these trees. A write copies one root-to-leaf path, and a reader can keep a version
 * indefinitely. Start at {@link dev.quorumgate.common.tree.SortedTree}.
 */
@NullMarked
package dev.quorumgate.common.tree;

import org.jspecify.annotations.NullMarked;
