@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.Links
@param PageLayout frame
@param JobRow row
!{var job = row.job();}
<tr class="job" data-key="${row.id()}">
<th scope="row" class="who"><div><a class="job-name" href="${Links.jobUrl(job.name())}">${row.name()}</a>@if(!row.teams().isEmpty()) <span class="tag team"><span class="unseen">team </span>${row.formatTeams()}</span>@endif</div></th>
<td class="mood">@template.state(next = row.nextRun())</td>
<td class="why">
@if(row.nextRun().isOverdueByLearnedInterval())<span class="tag">learned</span> @endif
@if(job.failingCheckCount() > 1)<span class="tag error">${DisplayFormat.formatCount(job.failingCheckCount())} checks</span> @endif
@if(!job.warnings().isEmpty())<span class="tag warning">warning</span> @endif
@if(job.pause().isPresent())
@template.pause(frame = frame, pause = job.pause().get())
@elseif(job.pausedCheckCount() > 0)<span class="tag">${DisplayFormat.formatCount(job.pausedCheckCount())} paused</span>
@endif
@if(job.failure().isPresent())
@template.cause(frame = frame, fault = job.failure().get(), known = row.alreadyShownLabels(), knownNanos = job.pushTimeNanos())
@endif
@if(job.overdueChecks().count() > 0)
<span class="warn">${DisplayFormat.formatCount(job.overdueChecks().count())} of ${DisplayFormat.formatCount(job.overdueChecks().evaluatedCount())} overdue: ${DisplayFormat.truncate(row.formatOverdueChecks(), 300)}</span>
@else
@template.missing(frame = frame, next = row.nextRun(), hasNeverRun = row.hasNeverRun())
@endif
@if(!job.flapping().isEmpty())
<span class="warn">Fails often: ${job.flapping().get(0).reason()}.</span>
@endif
@if(job.runningSince().isPresent())
<span>Running; it started @template.time(frame = frame, time = job.runningSince().get()).</span>
@endif
@for(var warned : job.warnings())
<span>${warned.warning().formatMessage()}.</span>
@endfor
@if(job.failure().isEmpty() && !row.nextRun().isMissed())<span class="muted">${row.timeline().describeLastDuration()}</span>@endif
</td>
@template.runcells(frame = frame, strip = row.timeline(), lastRunNanos = job.pushTimeNanos(), next = row.nextRun())
<td class="n end">${DisplayFormat.formatCount(job.groupCount())}</td>
</tr>
