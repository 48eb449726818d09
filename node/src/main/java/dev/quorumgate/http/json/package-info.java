/**
 * The JSON of the HTTP API: {@code /api/v1}, like that of the Pushgateway, and {@code /api/v2}. This package creates
 * documents from values, and does not use the server. Start at {@link dev.quorumgate.http.json.JsonDocument}, the type
 * of every answer. {@code docs/internals/json-api.md} explains the decisions.
 */
@NullMarked
package dev.quorumgate.http.json;

import org.jspecify.annotations.NullMarked;
