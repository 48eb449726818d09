/**
 * The operator CLI: online commands that call the admin service, and offline commands that work on files.
 * {@link dev.quorumgate.admin.cli.Cli} registers all commands; each is a class in the subpackage for its topic.
 * Commands must start fast, so nothing here logs, and online commands do not load the classes of offline commands.
 */
@NullMarked
package dev.quorumgate.admin.cli;

import org.jspecify.annotations.NullMarked;
