/**
 * Parses flags and environment variables into an immutable {@link dev.quorumgate.config.NodeConfig}, or reports all
 * their errors. To add a flag, start at {@link dev.quorumgate.config.Flag}.
 *
 * <p>The other CLI commands use picocli, which does not suit {@code serve}: picocli omits some errors when there are
 * several, cannot read the UTF-16 argument files that PowerShell writes, and adds 30 ms to startup.
 */
@NullMarked
package dev.quorumgate.config;

import org.jspecify.annotations.NullMarked;
