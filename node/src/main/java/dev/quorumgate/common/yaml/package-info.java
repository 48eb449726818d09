/** Reads YAML files, and reports all their mistakes with line and column. */
@NullMarked
package dev.quorumgate.common.yaml;

import org.jspecify.annotations.NullMarked;
