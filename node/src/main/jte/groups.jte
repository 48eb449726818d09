@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupsPage
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.http.pages.view.GroupFilter
@import java.util.Optional
@param PageLayout frame
@param GroupsPage page
@param String telemetryPath
!{var filter = page.filter();}
!{var found = page.resultPage();}
@template.layout(frame = frame, title = "Groups", content = @`
@if(page.storedGroupCount() == 0 && filter.isUnfiltered() && frame.notices().isEmpty())
@template.first(frame = frame, telemetryPath = telemetryPath)
@else
@template.search(frame = frame, search = filter.search(), kept = filter.preservedParameters())
@if(!page.jobs().isEmpty())
@template.jobtable(frame = frame, rows = page.jobs())
@endif
@if(page.jobs().size() == 1)
<p class="note" data-key="job"><a href="${Links.jobUrl(page.jobs().get(0).job().name())}">Show the checks, runs and output of this job</a></p>
@endif
@if(page.jobCount() > page.jobs().size())
<p class="note" data-key="more"><a href="${Links.buildUrl("./", "q", filter.search(), "state", filter.isFailingOnly() ? "failing" : "")}">and ${DisplayFormat.formatCount(page.jobCount() - page.jobs().size(), "more job")}</a></p>
@endif
<div class="found" data-key="found">
<p>
@if(filter.isUnfiltered())
<strong>${DisplayFormat.formatCount(found.total(), "group")}</strong>, ${DisplayFormat.formatCount(page.storedSeriesCount())} series
@else
<strong id="total">${DisplayFormat.formatCount(found.total())}</strong> of ${DisplayFormat.formatCount(page.storedGroupCount(), "group")} ${filter.isFailingOnly() ? "failing" : "match"} <a href="groups" class="quiet-link">Show all</a>
@endif
@if(page.failingCount() > 0 && !filter.isFailingOnly())
· <a class="bad" href="${filter.failingOnlyUrl()}">${DisplayFormat.formatCount(page.failingCount())} failing</a>
@endif
</p>
@if(found.total() > 0 && page.hasPermissionToDelete() && !filter.isFailingOnly())
@if(page.isDeletionEnabled())
<button type="button" class="danger" data-script hidden data-delete-all="${page.deleteUrl()}" data-count="${Long.toString(found.total())}">${found.total() == 1 ? "Delete this group" : "Delete all " + DisplayFormat.formatCount(found.total())}…</button>
@elseif(!filter.isUnfiltered())
<p class="muted">To delete these groups, add a job to the search, or start the node with --web.enable-admin-api.</p>
@endif
@endif
</div>
@if(page.rows().isEmpty())
<div class="empty">
@if(filter.isFailingOnly())
<p>No matching group is failing.</p>
@elseif(filter.isUnfiltered())
<p>There are no groups.</p>
@else
<p>No groups match “${DisplayFormat.truncate(filter.search(), 200)}”.</p>
<p class="muted"><code>name=value</code> searches grouping labels only. Enter just the value to search metric labels too. You can also search the <a href="${Links.buildUrl("refused", "q", filter.search())}">refused pushes</a> or the <a href="${Links.buildUrl("trash", "q", filter.search())}">trash</a>.</p>
@endif
</div>
@else
<table class="list groups" data-key="groups">
<caption class="unseen">Groups, ${DisplayFormat.formatCount(found.offset() + 1)} to ${DisplayFormat.formatCount(found.offset() + page.rows().size())} of ${DisplayFormat.formatCount(found.total())}</caption>
<thead><tr>
<th class="toggle"><span class="unseen">Open</span></th>
@for(var column : GroupFilter.SORTED_COLUMNS)
@if(column.isNumeric())
<th scope="col" class="n">Metrics</th><th scope="col" class="n wide">Series</th>
@endif
<th scope="col" class="${column.isNumeric() ? "n" : null}" aria-sort="${filter.ariaSort(column)}"><a href="${filter.sortUrl(column)}">${column.title()}@if(filter.isSortedBy(column))<span class="arrow" aria-hidden="true">${filter.ariaSort(column).equals("ascending") ? "↑" : "↓"}</span>@endif</a></th>
@endfor
<th class="act"><span class="unseen">Actions</span></th>
</tr></thead>
<tbody id="rows">
@for(var row : page.rows())
@template.grouprow(frame = frame, row = row, search = filter.search(), words = page.searchWords())
@endfor
</tbody>
</table>
@if(found.offset() > 0 || found.nextCursor().isPresent())
<nav class="paging" aria-label="More groups">
@if(found.offset() > 0)
<a href="${filter.pageUrl(Optional.empty())}">First</a> <a rel="prev" href="${filter.pageUrl(found.previousCursor())}">← Previous</a>
@endif
<span class="muted">${DisplayFormat.formatCount(found.offset() + 1)}–${DisplayFormat.formatCount(found.offset() + page.rows().size())} of ${DisplayFormat.formatCount(found.total())}</span>
@if(found.nextCursor().isPresent())
<a rel="next" href="${filter.pageUrl(found.nextCursor())}">Next →</a>
@endif
</nav>
@endif
@endif
@endif
`)
