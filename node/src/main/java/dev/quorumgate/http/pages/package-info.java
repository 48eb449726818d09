/** Handles web UI requests. The {@code view} subpackage builds and renders the page content. */
@NullMarked
package dev.quorumgate.http.pages;

import org.jspecify.annotations.NullMarked;
