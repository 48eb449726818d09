/** The commands that show, compare and apply rules. */
@NullMarked
package dev.quorumgate.admin.cli.rules;

import org.jspecify.annotations.NullMarked;
