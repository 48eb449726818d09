/**
 * The command line for operators: a client of the admin service, and commands that work on files without a node.
 * {@link dev.quorumgate.admin.cli.Cli} lists all commands; each is a class in the package of its noun. Commands must
 * start fast, so nothing here logs, and online commands do not load the classes of the offline ones.
 */
@NullMarked
package dev.quorumgate.admin.cli;

import org.jspecify.annotations.NullMarked;
