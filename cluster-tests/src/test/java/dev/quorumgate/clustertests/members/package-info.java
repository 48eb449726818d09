/** Members that are added, replaced, removed or lost for good. */
@NullMarked
package dev.quorumgate.clustertests.members;

import org.jspecify.annotations.NullMarked;
