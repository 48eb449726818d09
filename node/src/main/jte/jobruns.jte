@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobPage
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.TimelineView
@param PageLayout frame
@param JobPage page
!{var strip = page.strip();}
!{var log = page.log();}
<section data-key="runs">
<h2>Runs@if(page.chosen().isPresent()) of ${page.chosen().get().title()}@endif <small>@if(log.size() == TimelineView.LOG_ROWS_MAX)Only the latest runs and problems are listed: @endif${TimelineView.summaryOf(log)}@if(!strip.durationText().isEmpty()); ${strip.durationText()}@endif</small></h2>
@if(log.isEmpty())
<p class="empty">No run has been reported yet.</p>
@else
<table class="list history">
<caption class="unseen">Runs, latest first</caption>
<thead><tr><th scope="col">Time (<span data-zone>UTC</span>)</th><th scope="col">Result</th><th scope="col">Host</th><th scope="col" class="n">Duration</th><th scope="col">Cause</th></tr></thead>
<tbody>
!{var seen = new java.util.HashMap<String, Integer>();}
@for(var row : log)
!{var run = row.run();}
<%-- An open output stays with its run by this key, and two runs may have the same time. --%>
!{var key = DisplayFormat.time(run.time()) + " " + seen.merge(DisplayFormat.time(run.time()), 1, Integer::sum);}
<tr data-key="${key}">
<th scope="row">@template.local(time = run.time())</th>
<td class="result-${run.result().word()}">${run.result().word()}</td>
<td class="host">${JobRow.where(run.host(), run.group(), page.shared())}</td>
<td class="n">${TimelineView.durationOf(run)}</td>
<td class="cause">@if(row.count() > 1)${row.mayBeLonger() ? "At least " : ""}${row.count()} runs since @template.local(time = row.since())${run.reason().isEmpty() ? "" : "; "}@endif${DisplayFormat.cut(DisplayFormat.reason(run.reason()), 300)}</td>
</tr>
@if(!run.output().isEmpty())
<tr class="attached" data-key="${key} output"><td colspan="5"><details class="more" data-key="output"><summary>Output</summary>@template.output(text = run.output())</details></td></tr>
@endif
@endfor
</tbody>
</table>
@endif
@if(page.olderOutput().isPresent())
<details class="more" data-key="output"><summary>Output of the last failure, @template.time(frame = frame, time = DisplayFormat.instant(page.olderOutput().get().timeNanos()))</summary>@template.output(text = page.olderOutput().get().output())</details>
@endif
</section>
