/**
 * Parses the rules document, previews its effects, and keeps it in step with the members' rules files.
 * {@link dev.quorumgate.gateway.rules.RulesParser} defines the document's keys. The {@code state} package enforces the
 * rules.
 */
@NullMarked
package dev.quorumgate.gateway.rules;

import org.jspecify.annotations.NullMarked;
