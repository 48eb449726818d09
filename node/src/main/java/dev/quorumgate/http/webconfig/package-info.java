/**
 * The file of {@code --web.config.file}: TLS, passwords, headers and the rate limit, in the format of the Prometheus
 * exporters. It becomes an immutable {@link dev.quorumgate.http.webconfig.WebConfig}, or a list of all mistakes with
 * line and column. {@link dev.quorumgate.http.webconfig.WebConfigFile} watches it for changes.
 * {@code docs/internals/web-config.md} explains the decisions.
 */
@NullMarked
package dev.quorumgate.http.webconfig;

import org.jspecify.annotations.NullMarked;
