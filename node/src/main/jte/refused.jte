@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupsPage
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.http.pages.view.RefusedPushesPage
@import dev.quorumgate.state.command.TypeConflictMessage
@param PageLayout frame
@param RefusedPushesPage page
@template.layout(frame = frame, title = "Refused pushes", content = @`
@template.search(frame = frame, search = page.search())
<div class="found"><p><strong>Refused pushes</strong>, the latest for each group and node</p></div>
@if(!page.unreachableMembers().isEmpty())
<p class="missed" data-key="missing">The list does not include pushes rejected by ${String.join(" and ", page.unreachableMembers())} (unreachable).</p>
@endif
@if(page.rows().isEmpty())
<div class="empty"><p>${page.search().isEmpty() ? "No pushes were rejected." : "No refused pushes match."}</p></div>
@else
<table class="list refused" data-key="refused">
<caption class="unseen">Refused pushes</caption>
<thead><tr><th scope="col">Group and reason</th><th scope="col">When</th><th scope="col">From</th><th scope="col">Node</th><th scope="col" class="n">Status</th><th scope="col" class="n">Count</th></tr></thead>
<tbody>
@for(var push : page.rows())
<tr data-key="${RefusedPushesPage.rowId(push)}">
<th scope="row" class="what">@if(push.key().isPresent())@template.labels(labels = RefusedPushesPage.visibleLabels(push), most = GroupsPage.VALUE_LENGTH_MAX, search = page.search(), list = "refused")@endif@if(!push.hasCompleteKey())<div><code>${push.request()}</code></div>@endif@template.reason(text = TypeConflictMessage.simplify(push.reason().text()))</th>
<td>@template.time(frame = frame, time = push.time())</td>
<td data-label="From">@if(push.source().isEmpty())<span class="muted">hidden</span>@else${push.source()}@endif</td>
<td data-label="Node">${push.node()}</td>
<td data-label="Status" class="n">${push.status()}</td>
<td data-label="Count" class="n">${DisplayFormat.formatCount(push.count())}</td>
</tr>
@endfor
</tbody>
</table>
@template.paging(paging = page.paging(), address = Links.buildUrl("refused", "q", page.search()))
@endif
<p class="note">Each node keeps a list of its most recently rejected pushes until it restarts.</p>
`)
