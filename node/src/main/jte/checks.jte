@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupsPage
@import dev.quorumgate.http.pages.view.JobPage
@import dev.quorumgate.http.pages.view.Units
@param PageLayout frame
@param JobPage page
!{var job = page.row().job();}
!{var hasSeveral = page.hasMultipleChecks();}
<section data-key="checks">
<h2>@if(job.checkCount() > page.paging().total())${DisplayFormat.formatCount(page.paging().total())} of @endif${DisplayFormat.formatCount(job.checkCount(), "check")}@if(hasSeveral) <small>Checks with problems are listed first. Select a check to see only its runs.</small>@endif</h2>
@if(!page.commonLabels().isEmpty())
<p class="applied" data-key="shared"><span class="muted">Shared labels:</span> @template.labels(labels = page.commonLabels(), most = GroupsPage.VALUE_LENGTH_MAX)</p>
@endif
<div class="capped" data-key="table">
<table class="list lines checks">
<caption class="unseen">Checks</caption>
<thead><tr><th scope="col" class="who">Check</th>@template.runheads()@if(hasSeveral)<th class="end"><span class="unseen">Actions</span></th>@endif</tr></thead>
<tbody>
@for(var row : page.checks())
!{var check = row.check();}
<tr class="check" data-key="${row.htmlId()}">
<th scope="row" class="who mono"><a href="${hasSeveral ? page.checkUrl(row.id()) : null}" aria-current="${page.selectedCheck().filter(row::equals).isPresent() ? "true" : null}">${row.title()}</a></th>
<td class="mood">@template.state(next = row.nextRun())</td>
<td class="why">
@if(row.nextRun().isOverdueByLearnedInterval())<span class="tag">learned</span> @endif
@if(check.pause().isPresent() && !row.isPausedWithJob())@template.pause(frame = frame, pause = check.pause().get())@endif
@if(check.flapping().isPresent())<span class="tag warning">flaky</span> <span class="warn">${check.flapping().get().reason()}.</span> @endif
@if(check.failure().isPresent())
@template.cause(frame = frame, fault = check.failure().get(), known = check.checkKey().labels(), knownNanos = check.lastRunNanos())
@endif
@template.missing(frame = frame, next = row.nextRun(), hasNeverRun = page.row().hasNeverRun())
@if(check.runningSince().isPresent())
<span>Running; it started @template.time(frame = frame, time = check.runningSince().get()).</span>
@endif
@if(check.usualDuration().isPresent())<span class="muted usual">${check.failure().isPresent() || check.pause().isPresent() ? "· " : ""}Usually takes ${Units.formatDuration(check.usualDuration().get())}.</span>@endif
</td>
@template.runcells(frame = frame, strip = row.timeline(), lastRunNanos = check.lastRunNanos(), next = row.nextRun())
@if(hasSeveral)
<td class="end">@if(frame.canDelete(check.lastGroup()) && !row.isPausedWithJob())@if(check.pause().isPresent())<button type="button" class="quiet" data-script hidden data-resume="${row.pauseUrl()}" aria-label="Resume ${row.title()}">Resume</button>@else<button type="button" class="quiet" data-script hidden data-pause="${row.pauseUrl()}" aria-label="Pause ${row.title()}">Pause…</button>@endif @endif@if(row.hasDataToRetire() && frame.canDelete(check.lastGroup()))<button type="button" class="quiet danger" data-script hidden data-retire="${row.retireUrl()}" aria-label="Retire ${row.title()}">Retire…</button>@endif</td>
@endif
</tr>
@endfor
</tbody>
</table>
</div>
@template.paging(paging = page.paging(), address = page.pagingBaseUrl())
</section>
