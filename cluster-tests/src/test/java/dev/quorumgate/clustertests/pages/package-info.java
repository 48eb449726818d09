/** Tests of the web UI in a real browser. */
@NullMarked
package dev.quorumgate.clustertests.pages;

import org.jspecify.annotations.NullMarked;
