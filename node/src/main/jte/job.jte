@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobPage
@import dev.quorumgate.http.pages.view.Links
@param PageLayout frame
@param JobPage page
!{var job = page.row().job();}
@template.layout(frame = frame, title = page.row().name() + ": " + job.state().word(), content = @`
<p class="crumb"><a href="./">← All jobs</a>@if(page.chosen().isPresent()) · <a href="${page.link("")}">All checks of this job</a>@endif</p>
<div class="title" data-key="title">
<h1>${page.row().name()} @template.state(next = page.row().next())</h1>
<p class="actions"><a href="${Links.to("groups", "q", Links.jobTerm(job.name()))}">${DisplayFormat.count(job.groups(), "group")}</a>
<a href="${Links.to("refused", "q", Links.jobTerm(job.name()))}">Refused pushes</a>
@if(page.mayRetire())
<button type="button" class="danger" data-script hidden data-retire="${page.retiring()}">Retire this job…</button>
@endif
</p>
</div>
@if(page.subject().isPresent())
!{var check = page.subject().get().check();}
<div class="notice verdict ${(page.chosen().isPresent() ? check.state() : job.state()).word()}" data-key="verdict">
<p>@if(page.hasSeveral() && (page.chosen().isPresent() || page.subject().get().hasProblem()))<strong>${page.subject().get().title()}:</strong> @endif${page.chosen().isPresent() ? check.explanation() : job.explanation()} <a href="docs?page=docs/jobs.md#states">About states</a></p>
@if(check.failure().isPresent())
<p>@template.cause(frame = frame, fault = check.failure().get(), known = check.address().labels())</p>
@if(!check.failure().get().output().isEmpty())
@template.output(text = check.failure().get().output())
@endif
@endif
!{var isOfJob = check.lastSuccess().isEmpty() && page.chosen().isEmpty();}
!{var lastSuccess = isOfJob ? job.lastSuccess() : check.lastSuccess();}
<p data-key="success">@if(lastSuccess.isEmpty())No successful run is recorded.@else Last success${isOfJob ? " of the job" : ""}: @template.local(time = lastSuccess.get()), @template.time(frame = frame, time = lastSuccess.get()).@endif</p>
</div>
@endif
@for(var note : job.groupingNotes())
<p class="note grouping" data-key="${note}">${note} <a href="docs?page=docs/jobs.md#name-the-check">How checks are named</a></p>
@endfor
@for(var warned : job.warnings())
<p class="notice warning" data-key="${warned.warning().kind()}"><strong>Warning,</strong> @template.time(frame = frame, time = DisplayFormat.instant(warned.timeNanos())): ${warned.warning().text()}.</p>
@endfor
@template.checks(frame = frame, page = page)
<div class="beside" data-key="details">
@template.jobruns(frame = frame, page = page)
@if(page.subject().isPresent())
@template.jobsettings(frame = frame, page = page, subject = page.subject().get())
@endif
</div>
`)
