package dev.quorumgate.groups;

/** Why a push is refused. {@code reason} is the text for the client. */
record Refusal(Outcome.Cause cause, String reason) {}
