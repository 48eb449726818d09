@import dev.quorumgate.cluster.model.OutdatedLogin
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.Paging
@import java.util.List
@import java.util.function.Predicate
@param PageLayout frame
@param String search
@param List<OutdatedLogin> rows
@param Predicate<OutdatedLogin> hasRunSince
@param Paging paging
@param List<String> unreachableMembers
@template.layout(frame = frame, title = "Credentials", content = @`
@template.search(frame = frame, search = search)
<div class="found"><p><strong>Jobs that have used no password or an old one</strong>, on any node</p></div>
@if(!unreachableMembers.isEmpty())
<p class="missed" data-key="missing">The list does not include the requests to ${String.join(" and ", unreachableMembers)} (unreachable).</p>
@endif
@if(rows.isEmpty())
<div class="empty"><p>${search.isEmpty() ? "There were no such requests." : "No jobs or users match."}</p></div>
@else
<table class="list" data-key="credentials">
<caption class="unseen">Jobs without a current password</caption>
<thead><tr><th scope="col">Job</th><th scope="col">Credentials</th><th scope="col">Last used</th></tr></thead>
<tbody>
@for(var login : rows)
<tr data-key="${String.join(":", login.id())}">
<th scope="row" class="what">@if(login.key().isPresent())<a href="${Links.jobUrl(login.job())}">${login.job()}</a>@else<span class="muted">all requests of this user</span>@endif</th>
<td data-label="Credentials">@if(login.isAnonymous())none@else an old password of <strong>${login.user()}</strong>@endif</td>
<td data-label="Last used">@template.time(frame = frame, time = login.time())@if(hasRunSince.test(login)) <span class="muted">that group has since pushed with a current password</span>@endif</td>
</tr>
@endfor
</tbody>
</table>
@template.paging(paging = paging, address = Links.buildUrl("credentials", "q", search))
@endif
<p class="note">A row shows the last such request of any sender of the job. Only the row for all requests of a user includes scrapes and deletions. Each node keeps its list until it restarts. <a href="docs?page=docs/security.md">More about passwords</a></p>
`)
