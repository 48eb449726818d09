/**
 * The web pages: values in, HTML out. This package has no access to the server, to other nodes or to a clock.
 *
 * <p>Start at {@link dev.quorumgate.http.pages.view.Pages}, then {@code docs/internals/pages.md}. The templates are in
 * {@code src/main/jte}, the style sheet and the script in {@code src/main/resources/page}.
 */
@NullMarked
package dev.quorumgate.http.pages.view;

import org.jspecify.annotations.NullMarked;
