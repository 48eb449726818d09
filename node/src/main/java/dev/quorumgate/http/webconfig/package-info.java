/**
 * Support for {@code --web.config.file}, which configures TLS, basic auth, headers and the rate limit in the format of
 * the Prometheus exporters. Parsing yields an immutable {@link dev.quorumgate.http.webconfig.WebConfig}, or a list of
 * all errors with line and column. {@link dev.quorumgate.http.webconfig.WebConfigFile} watches the file for changes.
 *
 * <p>{@code docs/security.md} describes the file for operators.
 *
 * <h2>Parsing</h2>
 *
 * <p>{@code YamlFile} uses SnakeYAML, and explains why Jackson's YAML module (another 2.4 MB) is unsuitable. All errors
 * are reported together, in file order. A message quotes a value only if it looks like a word, because anything else
 * may be part of a misplaced secret.
 *
 * <h2>Reloading</h2>
 *
 * <p>{@code FileWatcher} polls the file and its PEM files twice per second, so no request waits for the disk.
 * {@code docs/reference/security.md} says when each change takes effect.
 *
 * <p>After an invalid change, a node that rejects unknown clients keeps the last valid configuration, because a typo
 * should not stop pushes. Any other node is <em>locked</em>: it rejects all requests, because the change may have been
 * meant to keep clients out. A failed certificate renewal never locks a node. Removing a protection takes a restart,
 * because a truncated file is often still valid.
 *
 * <h2>Java limitations</h2>
 *
 * <ul>
 *   <li>HTTP/2 is available only over TLS, through ALPN.
 *   <li>{@code curve_preferences} needs Java 20, or the process-wide {@code -Djdk.tls.namedGroups}.
 *   <li>Newer JDKs disable some cipher suites ({@code TLS_RSA_…}). The node skips them with a warning, and rejects the
 *       file if no suite remains.
 * </ul>
 */
@NullMarked
package dev.quorumgate.http.webconfig;

import org.jspecify.annotations.NullMarked;
