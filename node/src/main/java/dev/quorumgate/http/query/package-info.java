/**
 * The query APIs: the Pushgateway-compatible {@code /api/v1}, and {@code /api/v2}, which {@code openapi.json}
 * describes.
 */
@NullMarked
package dev.quorumgate.http.query;

import org.jspecify.annotations.NullMarked;
