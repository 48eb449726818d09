/**
 * Shared infrastructure for CLI commands: flags, connections, errors and exit codes. Start at
 * {@link dev.quorumgate.admin.cli.base.CliCommand}.
 */
@NullMarked
package dev.quorumgate.admin.cli.base;

import org.jspecify.annotations.NullMarked;
