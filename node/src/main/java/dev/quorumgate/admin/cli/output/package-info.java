/** Renders the output of CLI commands, a {@link dev.quorumgate.admin.cli.output.Report}, as a table, JSON or YAML. */
@NullMarked
package dev.quorumgate.admin.cli.output;

import org.jspecify.annotations.NullMarked;
