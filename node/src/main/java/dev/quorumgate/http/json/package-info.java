/**
 * The JSON bodies of the Pushgateway-compatible {@code /api/v1} and of {@code /api/v2}. This package does not depend on
 * the HTTP server. Start at {@link dev.quorumgate.http.json.JsonDocument}.
 *
 * <p>Every response is a streamed {@code JsonDocument}, which holds only one metric in memory at a time. We use only
 * Jackson's streaming API, which can escape strings exactly like Go and needs no second data model.
 *
 * <h2>{@code /api/v1}</h2>
 *
 * <p>Responses match the Pushgateway's, apart from the documented differences
 * ({@code docs/reference/differences.md#api-deletes-and-wipes}). Keys are sorted bytewise, as in Go. Values are strings
 * as in the text format, but {@code -0} keeps its sign, and integer counts have no exponent.
 *
 * <h2>{@code /api/v2}</h2>
 *
 * <ul>
 *   <li><b>Pagination</b> ({@code PageCursors}) is exact only when sorting by key, because a push can move a group in
 *       the other orders.
 *   <li><b>Request bodies</b> must be UTF-8. Unpaired surrogates are rejected, because they would be indistinguishable
 *       in the Raft log.
 *   <li><b>A dry run</b> applies a push to the current state, and discards the result.
 * </ul>
 */
@NullMarked
package dev.quorumgate.http.json;

import org.jspecify.annotations.NullMarked;
