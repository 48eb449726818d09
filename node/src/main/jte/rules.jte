@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.RulesPage
@param PageLayout frame
@param RulesPage page
@template.layout(frame = frame, title = "Rules", content = @`
@template.search(frame = frame, search = page.search())
@if(!page.deviatingMembers().isEmpty())
<p class="missed" data-key="deviating">The rules file of ${String.join(" and ", page.deviatingMembers())} is invalid, or differs from these rules. It applies once it is valid, and a majority of the voters has it.</p>
@endif
@if(!page.errors().isEmpty())
<pre class="reason" data-key="errors">${String.join("\n", page.errors())}</pre>
@endif
@if(page.paging().total() == 0)
<div class="empty"><p>${!page.search().isEmpty() ? "No rules match." : page.isComplete() ? "There are no rules." : "No rule matches your groups."}</p></div>
@endif
@if(page.accessUrl().isPresent())
<p class="note"><a href="${page.accessUrl().get()}">Go to the access entries</a></p>
@endif
@if(!page.rows().isEmpty())
<table class="list rules" data-key="rules">
<caption class="unseen">Rules</caption>
<thead><tr><th scope="col">Rule</th><th scope="col">Limits</th><th scope="col" class="n">Matches</th></tr></thead>
<tbody>
@for(var row : page.rows())
<tr id="rule-${row.number()}" data-key="${row.number()}">
<th scope="row" class="what"><strong>${row.id()}</strong> <code>${row.selector()}</code> <span class="muted">${row.source()}</span>
<ul class="values">@for(var setting : row.settings())<li><b>${setting}</b></li>@endfor</ul>
</th>
<td>@for(var limit : row.limits())<p class="${limit.used() >= limit.max() ? "bad" : null}">${DisplayFormat.formatCount(limit.used())} of ${DisplayFormat.formatCount(limit.max())} ${limit.unit()}<svg class="hbar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true"><rect class="track" width="100" height="8"/><rect class="fill" width="${limit.percentUsed()}" height="8"/></svg></p>@endfor</td>
<td class="n"><a href="${row.matchingGroupsUrl()}">${DisplayFormat.formatCount(row.groupCount(), "group")}</a></td>
</tr>
@endfor
</tbody>
</table>
@endif
@if(!page.accessRows().isEmpty())
<h2 id="access">Access</h2>
<table class="list rules" data-key="access">
<caption class="unseen">Access</caption>
<thead><tr><th scope="col">User</th><th scope="col">Groups</th><th scope="col">Permissions</th></tr></thead>
<tbody>
@for(var row : page.accessRows())
<tr>
<th scope="row" class="what"><strong>${row.user()}</strong> <span class="muted">${row.source()}</span></th>
<td data-label="Groups"><code>${row.selector()}</code></td>
<td data-label="Permissions">${row.permissions()}</td>
</tr>
@endfor
</tbody>
</table>
@endif
@template.paging(paging = page.paging(), address = Links.buildUrl("rules", "q", page.search()))
<p class="note">Each setting and each alert label of a group comes from the first matching rule that sets it, and the limits of all matching rules apply. @if(!page.isComplete())This page shows only the rules for your groups, and hides the names and usage in a rule that may also match other groups. @endif@if(page.file().isPresent())The rules come from <code>${page.file().get()}</code> on the members.@else<code>quorumgate rules edit</code> changes the rules.@endif <a href="docs?page=docs/rules.md">More about rules</a></p>
`)
