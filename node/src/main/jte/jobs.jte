@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobsPage
@param Frame frame
@param JobsPage page
@param String telemetryPath
@template.layout(frame = frame, title = "Jobs", content = @`
@if(page.total() == 0 && frame.notices().isEmpty())
@template.first(frame = frame, telemetryPath = telemetryPath)
@else
@template.search(frame = frame, search = "")
<div class="found">
<p><strong>${Format.count(page.total(), "job")}</strong> with ${Format.count(page.groups(), "group")}</p>
<nav class="states" aria-label="Filter by state">
<a class="state" href="./" aria-current="${page.state().isEmpty() ? "true" : null}">all</a>
@for(var count : page.counts().entrySet())
<a class="state ${count.getValue() > 0 ? count.getKey().word() : ""}" href="./?state=${count.getKey().word()}" aria-current="${page.state().orElse(null) == count.getKey() ? "true" : null}">${Format.count(count.getValue())} ${count.getKey().word()}</a>
@endfor
</nav>
</div>
@if(page.rows().isEmpty())
<div class="empty"><p>@if(page.state().isPresent())No job is ${page.state().get().word()}.@else There are no jobs.@endif</p></div>
@else
@template.jobtable(frame = frame, rows = page.rows())
@template.paging(paging = page.paging(), address = page.address())
@endif
<p class="note">In the strip, a green bar is a run that worked, a red bar with a cross one that failed, and an empty bar one that was missed. A taller bar took longer. A job is failing if the last run of one of its groups failed or its push was refused, and overdue if a run is missing. <a href="docs?page=docs/jobs.md">More about states</a></p>
@endif
`)
