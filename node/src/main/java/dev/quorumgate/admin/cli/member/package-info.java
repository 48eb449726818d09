/** The CLI commands that change cluster membership, transfer leadership and drain nodes. */
@NullMarked
package dev.quorumgate.admin.cli.member;

import org.jspecify.annotations.NullMarked;
