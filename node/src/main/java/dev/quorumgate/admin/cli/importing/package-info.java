/**
 * Imports groups from a Pushgateway or a backup. For a running Pushgateway, the query API lists the groups, and a
 * scrape adds the details that the API omits. Start at {@link dev.quorumgate.admin.cli.importing.ImportCommand};
 * {@code docs/internals/import.md} explains the design.
 */
@NullMarked
package dev.quorumgate.admin.cli.importing;

import org.jspecify.annotations.NullMarked;
