/**
 * The operator CLI: online commands that call the admin service, and offline commands that work on files.
 * {@link dev.quorumgate.admin.cli.Cli} registers all commands; each is a class in the subpackage for its topic.
 * Commands must start fast, so nothing here logs, and online commands do not load the classes of offline commands.
 *
 * <p>A command returns one {@code Report}, so its table, JSON and YAML output always have the same content.
 *
 * <p>To start quickly, the CLI instantiates only the requested command. Only {@code backup} and {@code recover} load
 * the logging library, Ratis or RocksDB. Netty runs without its native library, and the launcher keeps a class data
 * archive. Picocli's class files are too old to be archived, and take about half of the remaining startup time.
 */
@NullMarked
package dev.quorumgate.admin.cli;

import org.jspecify.annotations.NullMarked;
