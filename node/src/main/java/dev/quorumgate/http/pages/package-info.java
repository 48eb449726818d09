/** Answers the requests for web pages. {@code view} has their content. */
@NullMarked
package dev.quorumgate.http.pages;

import org.jspecify.annotations.NullMarked;
