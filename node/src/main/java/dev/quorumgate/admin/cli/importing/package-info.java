/**
 * Copies the groups of a Pushgateway. The query API lists the groups, and a scrape adds what the API cannot express.
 * Start at {@link dev.quorumgate.admin.cli.importing.ImportCommand}; the reasons are in {@code docs/internals/import.md}.
 */
@NullMarked
package dev.quorumgate.admin.cli.importing;

import org.jspecify.annotations.NullMarked;
