/**
 * Parses the rules document, previews its effects, and proposes the expiry of groups.
 * {@link dev.quorumgate.gateway.rules.RulesParser} defines the document's keys. The {@code state} package enforces the
 * rules.
 */
@NullMarked
package dev.quorumgate.gateway.rules;

import org.jspecify.annotations.NullMarked;
