@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.Links
@param Frame frame
@param JobRow row
!{var job = row.job();}
!{var missed = row.missed(frame.now());}
!{var late = row.late(frame.now());}
<tr class="job" data-key="${row.id()}">
<th scope="row" class="what"><a class="job-name" href="${Links.job(job.name())}">${row.name()}</a>
@if(job.failure().isPresent())
@template.fault(frame = frame, failure = row.failure().get(), where = JobRow.ownLabels(job.failure().get().key()))
@endif
@if(job.failingGroups() > 1)
<p class="failure">${Format.count(job.failingGroups())} groups are failing. <a href="${Links.to("groups", "q", Links.jobTerm(job.name()), "failing", "true")}">Show them</a></p>
@endif
@if(job.silent().count() > 0)
<p class="missed"><strong>${Format.count(job.silent().count())} of ${Format.count(job.silent().judged())} overdue:</strong></p>
<ul class="silent">
@for(var silent : job.silent().first())
<li>@template.labels(labels = JobRow.ownLabels(silent.key()), most = 80) @if(silent.lastRunNanos() == 0)never ran@else last ran @template.time(frame = frame, time = Format.instant(silent.lastRunNanos()))@endif</li>
@endfor
@if(job.silent().count() > job.silent().first().size())
<li><a href="${Links.to("groups", "q", Links.jobTerm(job.name()), "sort", "age", "order", "desc")}">and ${Format.count(job.silent().count() - job.silent().first().size())} more</a></li>
@endif
</ul>
@elseif(missed.isPresent())
<p class="missed"><strong>${job.runs().stream().allMatch(run -> run.result().word().equals("missed")) && job.groups() == 0 && row.pushed().isEmpty() ? "Has never run." : "Did not run."}</strong> It was expected @template.time(frame = frame, time = missed.get()).</p>
@elseif(late.isPresent())
<p class="missed"><strong>Late.</strong> It was expected @template.time(frame = frame, time = late.get().expectedAt()), and is overdue @template.due(frame = frame, time = late.get().overdueAt()).</p>
@endif
@for(var flaky : job.flaky())
<p class="missed"><strong>Fails often:</strong> ${flaky.reason()} @template.labels(labels = JobRow.ownLabels(flaky.key()), most = 80)</p>
@endfor
@if(job.runningSince().isPresent())
<p class="note">Running; it started @template.time(frame = frame, time = job.runningSince().get()).</p>
@endif
@for(var warned : job.warnings())
<p class="note"><strong>Warning,</strong> @template.time(frame = frame, time = Format.instant(warned.timeNanos())): ${warned.warning().text()}.</p>
@endfor
@if(job.lastOutput().isPresent())
<details class="more" data-key="output"><summary>Output of the last failure, @template.time(frame = frame, time = Format.instant(job.lastOutput().get().timeNanos()))</summary><pre class="reason">${job.lastOutput().get().output()}</pre></details>
@endif
@if(job.suggestedRule().isPresent())
<details class="more" data-key="rule"><summary>${job.expectation().isPresent() ? "Too irregular to notice a missed run soon" : "Too few runs to notice a missed one"}: show the rule to write</summary><pre class="reason">${job.suggestedRule().get()}</pre></details>
@endif
</th>
<td><span class="state ${job.state().word()}">${job.state().word()}</span>@if(late.isPresent() && job.failure().isEmpty()) <small class="missed">but late</small>@endif</td>
<td class="runs"><svg class="strip" viewBox="0 -1 200 22" role="img" aria-label="Last runs: ${row.runsText()}">@for(var bar : row.bars())<g class="${bar.result()}"><title>${bar.title()}</title><rect x="${bar.x() + 1}" y="${bar.y()}" width="7" height="${bar.height()}"/>@if(bar.result().equals("failed"))<path d="M${bar.x() + 2} 15l5 4m0-4l-5 4"/>@endif</g>@endfor</svg>
<small>${row.runsText()}</small>@if(!row.durationText().isEmpty())<small>${row.durationText()}</small>@endif</td>
<td data-label="Last run">@if(row.pushed().isPresent())@template.time(frame = frame, time = row.pushed().get())@else<span class="muted">never</span>@endif</td>
<td data-label="Next due">@if(job.expectation().filter(known -> row.isPast(known.due(), frame.now())).isPresent())now@elseif(job.expectation().filter(known -> known.schedule().isRegular()).isPresent())@template.due(frame = frame, time = job.expectation().get().due().expectedAt())@else<span class="muted">unknown</span>@endif</td>
<td data-label="Schedule" class="${job.expectation().isEmpty() ? "muted" : null}" title="${row.dueText()}">${row.schedule()}@if(job.expectation().filter(known -> known.isOfPing()).isPresent()) <small class="muted">by its ping</small>@endif</td>
<td data-label="Groups" class="n">${Format.count(job.groups())}</td>
</tr>
