/**
 * Handles web UI requests. The {@code view} and {@code manual} subpackages build the page content.
 *
 * <p>{@code PageRoutes} and {@code ListPages} get their data from the same code as {@code /api/v2}.
 * {@code PageDataLoader} and {@code MemberReportCollector} handle a loss of quorum, {@code PageResponse} computes the
 * {@code ETag}, and {@code Links} builds relative URLs.
 *
 * <h2>Design decisions</h2>
 *
 * <ul>
 *   <li><b>Pages are rendered on the server,</b> and are readable without JavaScript. The script polls the current URL
 *       with {@code If-None-Match} every five seconds (two on the cluster page), and patches the changes. It skips
 *       elements that are open, focused, selected or being edited. There is thus only one rendering path, and the URL
 *       always matches the content.
 *   <li><b>Rows are not reordered</b> in a list while one of its rows is hovered or focused. Their contents and the
 *       rest of the page still update, and a note says that the order is outdated.
 *   <li><b>Search scans the stored labels</b> without an index, so it works on a full heap. Job search also matches the
 *       {@code labels} set by rules and the hosts of runs. Group search does not, because it also selects groups for
 *       deletion.
 *   <li><b>The runs table</b> lists stored run results. Missed runs and successful pushes leave no result, so their
 *       rows come from the bar chart of the last 20 runs.
 *   <li><b>Copied curl commands</b> include {@code -K /etc/quorumgate.curl} if the page request was authenticated.
 *   <li><b>Times</b> are rendered in UTC, and the script converts them to the browser's time zone. It updates relative
 *       times using the server's clock.
 *   <li><b>Deletions</b> call {@code /api/v2} with the group count that the user typed, and delete nothing if the count
 *       has changed. The script first checks for a leader, because the API would hold the deletion during an election.
 * </ul>
 *
 * <h2>Security</h2>
 *
 * <p>{@code PageResponse} sets the security headers. The policy starts from {@code default-src 'none'}, and allows only
 * same-origin scripts, styles, images, connections and forms. It forbids inline code and framing. Templates use
 * context-aware escaping, and the script inserts strings as text.
 *
 * <h2>Limits</h2>
 *
 * <p>{@code docs/reference/limits.md#runs-and-schedules} covers checks and runs. The UI adds these limits:
 *
 * <ul>
 *   <li>Lists: 50 rows per page. Label values are truncated to 160 characters.
 *   <li>Job page: 50 checks per page. A name over 2,000 characters gets no link.
 *   <li>Group page: see {@code GroupView}, and for histograms {@code DistributionView} and {@code BarChart}. Label
 *       values are truncated to 20,000 characters, or 400 within a series.
 *   <li>Concurrent requests: 8 rendering and 100 waiting. Further requests get 503.
 * </ul>
 *
 * <p>Pages show how much is omitted, and {@code /group.txt} returns the complete group. A page stays under 300 KB,
 * unless it has very long labels or the output of many failed checks.
 */
@NullMarked
package dev.quorumgate.http.pages;

import org.jspecify.annotations.NullMarked;
