/**
 * The configuration. Flags and environment variables become an immutable {@link dev.quorumgate.config.NodeConfig}, or a
 * list of all mistakes. To add a flag, start at {@link dev.quorumgate.config.Flag}.
 *
 * <p>The other commands read their flags with picocli. It does not suit {@code serve}: it loses some mistakes when
 * there are several, its files of arguments cannot be UTF-16, which PowerShell writes, and it adds 30 ms to each start.
 */
@NullMarked
package dev.quorumgate.config;

import org.jspecify.annotations.NullMarked;
