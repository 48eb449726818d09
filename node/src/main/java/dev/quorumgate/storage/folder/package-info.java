/** The layout of the data folder, and the file that says whose folder it is. */
@NullMarked
package dev.quorumgate.storage.folder;

import org.jspecify.annotations.NullMarked;
