/** The commands that push, list, delete and restore groups, and that list and retire jobs. */
@NullMarked
package dev.quorumgate.admin.cli.group;

import org.jspecify.annotations.NullMarked;
