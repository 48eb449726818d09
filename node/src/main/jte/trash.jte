@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupsPage
@import dev.quorumgate.http.pages.view.TrashPage
@param PageLayout frame
@param TrashPage page
@template.layout(frame = frame, title = "Trash", content = @`
@template.search(frame = frame, search = page.search())
<div class="found">
<p><strong>${DisplayFormat.formatCount(page.groupCount(), "deleted group")}</strong>@if(page.seriesCount() > 0) and <strong>${DisplayFormat.formatCount(page.seriesCount())} deleted series</strong>@endif can be restored@if(!page.deletionId().isEmpty()) from deletion ${page.deletionId()} <a href="${page.pageUrl("")}" class="quiet-link">Show all deletions</a>@endif</p>
@if(page.deletionId().isEmpty() && page.paging().total() > 1 && page.canRestoreAll())
<button type="button" data-script hidden data-restore-all="${page.restoreUrl("")}" data-warning="${page.spikeCheck().formatWarning()}" data-count="${Long.toString(page.groupCount())}" data-series="${Long.toString(page.seriesCount())}">Restore all${page.seriesCount() > 0 ? "" : " " + DisplayFormat.formatCount(page.groupCount())}…</button>
@endif
</div>
@if(page.rows().isEmpty())
<div class="empty"><p>${page.search().isEmpty() && page.deletionId().isEmpty() ? "The trash is empty." : "No deleted groups match."}</p></div>
@else
<table class="list trash" data-key="trash">
<caption class="unseen">Deletions</caption>
<thead><tr><th scope="col">Groups</th><th scope="col">Deleted</th><th scope="col" class="n">Deletion ID</th><th class="act"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var row : page.rows())
<tr data-key="${row.id()}">
<th scope="row" class="what">
@for(var labels : row.groupLabels())
<div>@template.labels(labels = labels, most = GroupsPage.VALUE_LENGTH_MAX, search = page.search(), list = "trash")</div>
@endfor
@if(row.seriesCount() > 0)
<span class="muted">${DisplayFormat.formatCount(row.seriesCount())} series of <span class="mono">${row.formatMetricNames()}</span></span>
@endif
@if(page.deletionId().isEmpty() && row.groupCount() > row.groupLabels().size())
<a href="${page.pageUrl(Long.toString(row.id()))}">and ${DisplayFormat.formatCount(row.groupCount() - row.groupLabels().size())} more</a>
@endif
@if(page.spikeCheck().metricByDeletion().containsKey(row.id()))
<div><span class="tag warning">totals will jump</span> <span class="muted"><span class="mono">${DisplayFormat.formatLabel(page.spikeCheck().metricByDeletion().get(row.id()), 80)}</span> is in use again. After a restore, rate() and increase() show the deleted counts as new events.</span></div>
@endif
</th>
<td>@template.time(frame = frame, time = row.time())</td>
<td data-label="ID" class="n">${row.id()}</td>
<td class="act">@if(row.restorableCount() > 0)<button type="button" data-script hidden data-restore="${page.restoreUrl(Long.toString(row.id()))}">Restore ${row.seriesCount() > 0 ? DisplayFormat.formatCount(row.seriesCount()) + " series" : DisplayFormat.formatCount(row.restorableCount(), "group")}</button>@endif</td>
</tr>
@endfor
</tbody>
</table>
@template.paging(paging = page.paging(), address = page.pageUrl(page.deletionId()))
@endif
<p class="note">Deleted and expired groups and deleted series stay here for 24 hours, unless the trash runs out of space. Restored groups keep their original push times. On the command line: <code>quorumgate group restore</code>.</p>
`)
