@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobRow
@import java.util.List
@param Frame frame
@param List<JobRow> rows
<table class="list lines jobs" data-key="jobs">
<caption class="unseen">Jobs</caption>
<thead><tr><th scope="col" class="who">Job</th>@template.runheads()<th scope="col" class="n end">Groups</th></tr></thead>
<tbody>
@for(var row : rows)
@template.jobrow(frame = frame, row = row)
@endfor
</tbody>
</table>
