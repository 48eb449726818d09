/**
 * The query APIs: {@code /api/v1} as the Pushgateway has it, and {@code /api/v2}, which {@code openapi.json} describes.
 */
@NullMarked
package dev.quorumgate.http.query;

import org.jspecify.annotations.NullMarked;
