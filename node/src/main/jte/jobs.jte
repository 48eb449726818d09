@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobsPage
@import dev.quorumgate.http.pages.view.Links
@import java.util.Optional
@param PageLayout frame
@param JobsPage page
@param String telemetryPath
@template.layout(frame = frame, title = "Jobs", content = @`
@if(page.jobCount() == 0 && page.search().isEmpty() && frame.notices().isEmpty())
@template.first(frame = frame, telemetryPath = telemetryPath)
@else
@template.search(frame = frame, search = page.search(), kept = page.preservedParameters())
<div class="found">
<p><strong>${DisplayFormat.formatCount(page.jobCount(), "job")}</strong>@if(page.search().isEmpty()) with ${DisplayFormat.formatCount(page.storedGroupCount(), "group")}@else found <a id="to-groups" class="quiet-link" href="${Links.buildUrl("groups", "q", page.search())}">Search groups</a> <a class="quiet-link" href="./">Show all</a>@endif</p>
<nav class="states" aria-label="Filter by state">
<a class="state" href="${page.stateFilterUrl(Optional.empty())}" aria-current="${page.state().isEmpty() ? "true" : null}">all</a>
@for(var count : page.counts().entrySet())
<a class="state ${count.getValue() > 0 ? count.getKey().lowerCaseName() : ""}" href="${page.stateFilterUrl(Optional.of(count.getKey()))}" aria-current="${page.state().orElse(null) == count.getKey() ? "true" : null}">${DisplayFormat.formatCount(count.getValue())} ${JobsPage.describe(count.getKey())}</a>
@endfor
</nav>
</div>
@if(page.rows().isEmpty())
<div class="empty"><p>@if(!frame.isUpToDate())No jobs to show, but this node is not up to date.@elseif(page.jobCount() == 0 && !page.search().isEmpty())No jobs match “${DisplayFormat.truncate(page.search(), 200)}”.@elseif(page.state().isPresent())No ${page.search().isEmpty() ? "job" : "matching job"} is ${JobsPage.describe(page.state().get())}.@else There are no jobs.@endif</p></div>
@else
@template.jobtable(frame = frame, rows = page.rows(), page = page)
@template.paging(paging = page.paging(), address = page.pagingBaseUrl())
@endif
<p class="note">Each bar is one run: green if it succeeded, red with a cross if it failed, and empty if it was missed. Taller bars are longer runs. The latest run is on the right. “Learned” means that no schedule is set, and a run is overdue based on the job's usual interval. <a href="docs?page=docs/reference/job-states.md">More about states</a></p>
@endif
`)
