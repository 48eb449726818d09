@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.Links
@param PageLayout frame
@param JobRow row
!{var job = row.job();}
<tr class="job" data-key="${row.id()}">
<th scope="row" class="who"><div><a class="job-name" href="${Links.job(job.name())}">${row.name()}</a>@if(!row.teams().isEmpty()) <span class="tag team"><span class="unseen">team </span>${row.teamsText()}</span>@endif</div></th>
<td class="mood">@template.state(next = row.next())</td>
<td class="why">
@if(row.next().isGuess())<span class="tag">learned</span> @endif
@if(job.failingGroups() > 1)<span class="tag error">${DisplayFormat.count(job.failingGroups())} checks</span> @endif
@if(!job.warnings().isEmpty())<span class="tag warning">warning</span> @endif
@if(job.failure().isPresent())
@template.cause(frame = frame, fault = job.failure().get(), known = row.knownLabels(), knownNanos = job.pushTimeNanos())
@endif
@if(job.silent().count() > 0)
<span class="warn">${DisplayFormat.count(job.silent().count())} of ${DisplayFormat.count(job.silent().judged())} overdue: ${DisplayFormat.cut(row.silentChecks(), 300)}</span>
@else
@template.missing(frame = frame, next = row.next(), hasNeverRun = row.hasNeverRun())
@endif
@if(!job.flaky().isEmpty())
<span class="warn">Fails often: ${job.flaky().get(0).reason()}.</span>
@endif
@if(job.runningSince().isPresent())
<span>Running; it started @template.time(frame = frame, time = job.runningSince().get()).</span>
@endif
@for(var warned : job.warnings())
<span>${warned.warning().text()}.</span>
@endfor
@if(job.failure().isEmpty() && !row.next().isMissed())<span class="muted">${row.strip().durationText()}</span>@endif
</td>
@template.runcells(frame = frame, strip = row.strip(), lastRunNanos = job.pushTimeNanos(), next = row.next())
<td class="n end">${DisplayFormat.count(job.groups())}</td>
</tr>
