@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.Links
@import java.util.List
@param Frame frame
@param List<JobRow> rows
<table class="list jobs" data-key="jobs">
<caption class="unseen">Jobs</caption>
<thead><tr><th scope="col">Job</th><th scope="col">State</th><th scope="col">Last push</th><th scope="col">Usual interval</th><th scope="col" class="n">Groups</th></tr></thead>
<tbody>
@for(var row : rows)
<tr class="job" data-key="${row.id()}">
<th scope="row" class="what"><a class="job-name" href="${Links.job(row.job().name())}">${row.name()}</a>
@if(row.failure().isPresent())
@template.refusal(frame = frame, failure = row.failure().get())
@elseif(row.missed().isPresent())
<p class="missed">It missed its usual run, and became overdue @template.time(frame = frame, time = row.missed().get()).</p>
@endif
</th>
<td><span class="state ${row.job().state().word()}">${row.job().state().word()}</span></td>
<td data-label="Last push">@if(row.pushed().isPresent())@template.time(frame = frame, time = row.pushed().get())@else<span class="muted">never</span>@endif</td>
<td data-label="Interval" class="${row.job().schedule().isEmpty() ? "muted" : null}" title="${row.dueText()}">${row.interval()}</td>
<td data-label="Groups" class="n">${Format.count(row.job().groups())}</td>
</tr>
@endfor
</tbody>
</table>
