@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.RulesPage
@param PageLayout frame
@param RulesPage page
@template.layout(frame = frame, title = "Rules", content = @`
<h1>Rules</h1>
@if(page.rows().isEmpty())
<div class="empty"><p>${page.isComplete() ? "There are no rules." : "No rule matches your groups."}</p></div>
@else
<table class="list rules" data-key="rules">
<caption class="unseen">Rules</caption>
<thead><tr><th scope="col">Rule</th><th scope="col">Limits</th><th scope="col" class="n">Matches</th></tr></thead>
<tbody>
@for(var row : page.rows())
<tr id="rule-${row.number()}" data-key="${row.number()}">
<th scope="row" class="what"><strong>${row.number()}.</strong> <code>${row.selector()}</code>
<ul class="values">@for(var setting : row.settings())<li><b>${setting}</b></li>@endfor</ul>
</th>
<td>@for(var limit : row.limits())<p class="${limit.used() >= limit.max() ? "bad" : null}">${DisplayFormat.formatCount(limit.used())} of ${DisplayFormat.formatCount(limit.max())} ${limit.unit()}<svg class="hbar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true"><rect class="track" width="100" height="8"/><rect class="fill" width="${limit.percentUsed()}" height="8"/></svg></p>@endfor</td>
<td class="n"><a href="${row.matchingGroupsUrl()}">${DisplayFormat.formatCount(row.groupCount(), "group")}</a></td>
</tr>
@endfor
</tbody>
</table>
@endif
<p class="note">Each setting of a group comes from the first matching rule that sets it, and the limits of all matching rules apply. @if(!page.isComplete())This page shows only the rules for your groups, and hides the names and usage in a rule that may also match other groups. @endif@if(page.file().isPresent())The rules come from the file <code>${page.file().get()}</code> on the members.@else<code>quorumgate rules edit</code> changes the rules.@endif <a href="docs?page=docs/rules.md">More about rules</a></p>
`)
