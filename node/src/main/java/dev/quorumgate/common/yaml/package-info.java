/** Reads YAML files, and reports all errors with their line and column. */
@NullMarked
package dev.quorumgate.common.yaml;

import org.jspecify.annotations.NullMarked;
