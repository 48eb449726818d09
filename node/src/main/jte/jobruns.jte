@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobRow
@param Frame frame
@param JobRow row
@if(row.job().description().isPresent())
!{var description = row.job().description().get();}
<p class="note" data-key="description">A ping from <span class="mono">${description.source()}</span> stated <span class="mono">${row.settings()}</span> @template.time(frame = frame, time = Format.instant(description.sinceNanos())). A rule wins, and a ping with <span class="mono">schedule=none</span> withdraws this.</p>
@endif
@if(row.job().groups() == 0 && !row.job().runs().isEmpty())
<p class="note" data-key="retire">This job has no groups. If it no longer exists, <a href="docs?page=docs/jobs.md#retire-a-job">retire it</a>.</p>
@endif
@if(!row.job().runs().isEmpty())
<details class="more" data-key="runs" open><summary>Last runs, latest first</summary>
<ol class="past">
@for(var run : row.latestFirst())
<li><span class="mono">${Format.second(run.time())}</span> <strong class="${run.result().word()}">${run.result().word()}</strong>@if(run.duration().isPresent()) after ${JobRow.durationOf(run)}@endif @if(run.group().isPresent())@template.labels(labels = JobRow.ownLabels(run.group().get()), most = 80)@endif ${Format.cut(run.reason(), 200)}</li>
@endfor
</ol>
</details>
@endif
