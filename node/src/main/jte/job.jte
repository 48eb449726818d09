@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobPage
@import dev.quorumgate.http.pages.view.Links
@param PageLayout frame
@param JobPage page
!{var job = page.row().job();}
@template.layout(frame = frame, title = page.row().name() + ": " + job.state().lowerCaseName(), content = @`
<p class="crumb"><a href="./">← All jobs</a>@if(page.selectedCheck().isPresent()) · <a href="${page.checkUrl("")}">All checks of this job</a>@endif</p>
<div class="title" data-key="title">
<h1>${page.row().name()} @template.state(next = page.row().nextRun())</h1>
<p class="actions"><a href="${Links.buildUrl("groups", "q", Links.jobSearchTerm(job.name()))}">${DisplayFormat.formatCount(job.groupCount(), "group")}</a>
<a href="${Links.buildUrl("refused", "q", Links.jobSearchTerm(job.name()))}">Refused pushes</a>
@if(frame.canDelete(job.checks().get(0).lastGroup()))
@if(job.pausedCheckCount() > 0)
<button type="button" data-script hidden data-resume="${page.resumeUrl()}">${job.pause().isPresent() || !page.hasMultipleChecks() ? "Resume this job" : "Resume all checks"}</button>
@endif
<button type="button" data-script hidden data-pause="${page.pauseUrl()}">Pause this job…</button>
@endif
@if(page.canRetire())
<button type="button" class="danger" data-script hidden data-retire="${page.retireUrl()}">Retire this job…</button>
@elseif(page.isOnlyInRules())
<span class="muted">To stop monitoring, remove its <a href="rules">rule</a>.</span>
@endif
</p>
</div>
@if(!job.displayName().isEmpty())
<p class="muted mono" data-key="name">job=${DisplayFormat.truncate(job.name(), 200)}</p>
@endif
@if(page.rejection().isPresent())
@template.rejection(frame = frame, push = page.rejection().get())
@endif
@if(page.primaryCheck().isPresent())
!{var check = page.primaryCheck().get().check();}
<div class="notice verdict ${(page.selectedCheck().isPresent() ? check.state() : job.state()).lowerCaseName()}" data-key="verdict">
<p>@if(page.hasMultipleChecks() && (page.selectedCheck().isPresent() || page.primaryCheck().get().hasProblem()))<strong>${page.primaryCheck().get().title()}:</strong> @endif${page.selectedCheck().isPresent() ? check.explanation() : job.explanation()} <a href="docs?page=docs/reference/job-states.md">About states</a></p>
@if(check.pause().isPresent())
<p data-key="pause">@template.pause(frame = frame, pause = check.pause().get())</p>
@endif
@if(check.failure().isPresent())
<div data-key="cause">@template.cause(frame = frame, fault = check.failure().get(), known = check.checkKey().labels(), isComplete = true)</div>
@if(!check.failure().get().output().isEmpty())
@template.output(text = check.failure().get().output())
@endif
@endif
!{var isOfJob = check.lastSuccess().isEmpty() && page.selectedCheck().isEmpty();}
!{var lastSuccess = isOfJob ? job.lastSuccess() : check.lastSuccess();}
<p data-key="success">@if(lastSuccess.isEmpty())No successful run is recorded.@else Last success${isOfJob ? " of the job" : ""}: @template.local(time = lastSuccess.get()), @template.time(frame = frame, time = lastSuccess.get()).@endif</p>
</div>
@endif
@for(var note : job.groupingHints())
<p class="note grouping" data-key="${note}">${note} <a href="docs?page=docs/jobs.md#name-the-check">How checks are named</a></p>
@endfor
@for(var warned : job.warnings())
<p class="notice warning" data-key="${warned.warning().kind()}"><strong>Warning,</strong> @template.time(frame = frame, time = DisplayFormat.toInstant(warned.timeNanos())): ${warned.warning().formatMessage()}.</p>
@endfor
@template.checks(frame = frame, page = page)
@template.failures(page = page)
<div class="beside" data-key="details">
@template.jobruns(frame = frame, page = page)
@if(page.primaryCheck().isPresent())
@template.jobsettings(frame = frame, page = page, subject = page.primaryCheck().get())
@endif
</div>
`)
