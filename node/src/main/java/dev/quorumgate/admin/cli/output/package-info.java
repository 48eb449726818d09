/**
 * The output of commands: a {@link dev.quorumgate.admin.cli.output.Report}, written as a table, as JSON or as YAML.
 */
@NullMarked
package dev.quorumgate.admin.cli.output;

import org.jspecify.annotations.NullMarked;
