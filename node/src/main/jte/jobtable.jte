@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobRow
@import java.util.List
@import dev.quorumgate.gateway.jobs.model.JobOrder
@import dev.quorumgate.http.pages.view.JobsPage
@param PageLayout frame
@param List<JobRow> rows
@param JobsPage page = null
<table class="list lines jobs" data-key="jobs">
<caption class="unseen">Jobs</caption>
<thead><tr>@template.jobhead(title = "Job", style = "who", sort = JobOrder.Sort.NAME, page = page)@template.runheads(page = page)<th scope="col" class="n end">Groups</th></tr></thead>
<tbody>
@for(var row : rows)
@template.jobrow(frame = frame, row = row)
@endfor
</tbody>
</table>
