/** Reads the rules document, previews its effects, and proposes the expiry of groups. The package {@code groups} enforces the rules. */
@NullMarked
package dev.quorumgate.rules;

import org.jspecify.annotations.NullMarked;
