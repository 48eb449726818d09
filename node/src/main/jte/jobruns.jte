@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobPage
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.ReasonText
@import dev.quorumgate.http.pages.view.TimelineView
@import dev.quorumgate.state.command.TypeConflictMessage
@param PageLayout frame
@param JobPage page
!{var strip = page.timeline();}
!{var log = page.buildRunRows();}
<section data-key="runs">
<h2>Runs@if(page.selectedCheck().isPresent()) of ${page.selectedCheck().get().title()}@endif <small>@if(log.size() == TimelineView.LOG_ROWS_MAX)Only the latest runs and problems are listed: @endif${TimelineView.summarizeResults(log)}@if(!strip.describeLastDuration().isEmpty()); ${strip.describeLastDuration()}@endif</small></h2>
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
!{var reason = TypeConflictMessage.simplify(run.reason());}
<%-- An open output stays with its run by this key, and two runs may have the same time. --%>
!{var key = DisplayFormat.formatTime(run.time()) + " " + seen.merge(DisplayFormat.formatTime(run.time()), 1, Integer::sum);}
<tr data-key="${key}">
<th scope="row">@template.local(time = run.time())</th>
<td class="result-${run.result().lowerCaseName()}">${run.result().lowerCaseName()}</td>
<td class="host">${JobRow.formatRunLocation(run.host(), run.group(), page.commonLabels())}</td>
<td class="n">${TimelineView.formatDuration(run)}</td>
<td class="cause">@if(row.count() > 1)${row.isCountLowerBound() ? "At least " : ""}${row.count()} runs since @template.local(time = row.since())${run.reason().isEmpty() ? "" : "; "}@endif${ReasonText.summarize(reason.lines().findFirst().orElse(""))}</td>
</tr>
@if(!ReasonText.fitsOnOneLine(reason))
<tr class="attached" data-key="${key} reason"><td colspan="5"><details class="more" data-key="reason"><summary>Full message</summary>@template.reason(text = reason)</details></td></tr>
@endif
@if(!run.output().isEmpty())
<tr class="attached" data-key="${key} output"><td colspan="5"><details class="more" data-key="output"><summary>Output</summary>@template.output(text = run.output())</details></td></tr>
@endif
@endfor
</tbody>
</table>
@endif
</section>
