/** The layout of the data directory, and the file that says whose directory it is. */
@NullMarked
package dev.quorumgate.storage.directory;

import org.jspecify.annotations.NullMarked;
