/**
 * The JSON bodies of the Pushgateway-compatible {@code /api/v1} and of {@code /api/v2}. This package does not depend on
 * the HTTP server. Start at {@link dev.quorumgate.http.json.JsonDocument}, the type of every response body.
 * {@code docs/internals/json-api.md} explains the design.
 */
@NullMarked
package dev.quorumgate.http.json;

import org.jspecify.annotations.NullMarked;
