@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobRow
@import java.util.List
@param Frame frame
@param List<JobRow> rows
<table class="list jobs" data-key="jobs">
<caption class="unseen">Jobs</caption>
<thead><tr><th scope="col">Job</th><th scope="col">State</th><th scope="col">Last 20 runs, oldest first</th><th scope="col">Last run</th><th scope="col">Next due</th><th scope="col">Schedule</th><th scope="col" class="n">Groups</th></tr></thead>
<tbody>
@for(var row : rows)
@template.jobrow(frame = frame, row = row)
@endfor
</tbody>
</table>
