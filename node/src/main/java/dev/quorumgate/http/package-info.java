/**
 * HTTP: pushes, scrapes, the query API and the web pages. {@link dev.quorumgate.http.NodeApi} lists all routes.
 * {@code docs/internals/http.md} explains the decisions.
 */
@NullMarked
package dev.quorumgate.http;

import org.jspecify.annotations.NullMarked;
