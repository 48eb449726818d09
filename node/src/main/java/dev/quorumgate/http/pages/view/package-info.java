/**
 * The web UI's view models and HTML rendering. This package has no access to the server, to other nodes or to a clock.
 *
 * <p>Start at {@link dev.quorumgate.http.pages.view.PageRenderer}. The precompiled templates are in
 * {@code src/main/jte}, and the stylesheet, scripts and icon are in {@code src/main/resources/page}.
 *
 * <h2>Accessibility</h2>
 *
 * <p>Expandable elements use {@code details} or {@code aria-expanded}. A live region announces changes, and automatic
 * refresh can be turned off. Text has a contrast ratio of at least 4.5:1 in both themes. The theme is stored in a
 * cookie to avoid a flash of the wrong colors.
 */
@NullMarked
package dev.quorumgate.http.pages.view;

import org.jspecify.annotations.NullMarked;
