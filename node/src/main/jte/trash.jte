@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupsPage
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.http.pages.view.TrashPage
@param PageLayout frame
@param TrashPage page
@template.layout(frame = frame, title = "Trash", content = @`
@template.search(frame = frame, search = page.search())
<div class="found">
<p><strong>${DisplayFormat.count(page.groups(), "deleted group")}</strong>@if(page.series() > 0) and <strong>${DisplayFormat.count(page.series())} deleted series</strong>@endif can be restored</p>
@if(page.paging().total() > 1 && page.mayRestoreAll())
<button type="button" data-script hidden data-restore-all="${page.restoring("")}" data-warning="${page.jumps().warning()}" data-count="${Long.toString(page.groups())}" data-series="${Long.toString(page.series())}">Restore all${page.series() > 0 ? "" : " " + DisplayFormat.count(page.groups())}…</button>
@endif
</div>
@if(page.rows().isEmpty())
<div class="empty"><p>${page.search().isEmpty() ? "The trash is empty." : "No deleted groups match."}</p></div>
@else
<table class="list trash" data-key="trash">
<caption class="unseen">Deletions</caption>
<thead><tr><th scope="col">Groups</th><th scope="col">Deleted</th><th scope="col" class="n">Deletion ID</th><th class="act"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var row : page.rows())
<tr data-key="${row.id()}">
<th scope="row" class="what">
@for(var labels : row.named())
<div>@template.labels(labels = labels, most = GroupsPage.VALUE_LENGTH_MAX, search = page.search(), list = "trash")</div>
@endfor
@if(row.series() > 0)
<span class="muted">${DisplayFormat.count(row.series())} series of <span class="mono">${row.metricNames()}</span></span>
@endif
@if(row.groups() > row.named().size())
<span class="muted">and ${DisplayFormat.count(row.groups() - row.named().size())} more</span>
@endif
@if(page.jumps().byDeletion().containsKey(row.id()))
<div><span class="tag warning">totals will jump</span> <span class="muted"><span class="mono">${DisplayFormat.label(page.jumps().byDeletion().get(row.id()), 80)}</span> is in use again. After a restore, rate() and increase() show the deleted counts as new events.</span></div>
@endif
</th>
<td>@template.time(frame = frame, time = row.time())</td>
<td data-label="ID" class="n">${row.id()}</td>
<td class="act">@if(row.restorable() > 0)<button type="button" data-script hidden data-restore="${page.restoring(Long.toString(row.id()))}">Restore ${row.series() > 0 ? DisplayFormat.count(row.series()) + " series" : DisplayFormat.count(row.restorable(), "group")}</button>@endif</td>
</tr>
@endfor
</tbody>
</table>
@template.paging(paging = page.paging(), address = Links.to("trash", "q", page.search()))
@endif
<p class="note">Deleted and expired groups and deleted series stay here for 24 hours, unless the trash runs out of space. Restored groups keep their original push times. On the command line: <code>quorumgate group restore</code>.</p>
`)
