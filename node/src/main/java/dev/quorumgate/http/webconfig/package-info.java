/**
 * Support for {@code --web.config.file}, which configures TLS, basic auth, headers and the rate limit in the format of
 * the Prometheus exporters. Parsing yields an immutable {@link dev.quorumgate.http.webconfig.WebConfig}, or a list of
 * all errors with line and column. {@link dev.quorumgate.http.webconfig.WebConfigFile} watches the file for changes.
 * See {@code docs/internals/web-config.md} for the design.
 */
@NullMarked
package dev.quorumgate.http.webconfig;

import org.jspecify.annotations.NullMarked;
