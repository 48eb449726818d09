/**
 * The web UI's view models and HTML rendering. This package has no access to the server, to other nodes or to a clock.
 *
 * <p>Start at {@link dev.quorumgate.http.pages.view.PageRenderer}, then read {@code docs/internals/pages.md}. The
 * templates are in {@code src/main/jte}, and the stylesheet and scripts are in {@code src/main/resources/page}.
 */
@NullMarked
package dev.quorumgate.http.pages.view;

import org.jspecify.annotations.NullMarked;
