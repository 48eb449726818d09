/** The data directory: its layout, its lock, and the identity file that names its owner. */
@NullMarked
package dev.quorumgate.storage.directory;

import org.jspecify.annotations.NullMarked;
