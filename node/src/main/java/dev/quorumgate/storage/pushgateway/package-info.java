/** The data of a Pushgateway: its groups, and the file in which it keeps them. Quorumgate only reads that file. */
@NullMarked
package dev.quorumgate.storage.pushgateway;

import org.jspecify.annotations.NullMarked;
