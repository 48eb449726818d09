@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.JobPage
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.ReasonText
@import dev.quorumgate.http.pages.view.TimelineView
@import dev.quorumgate.state.command.TypeConflictMessage
@param JobPage page
!{var failures = page.findFailures();}
@if(!failures.isEmpty())
<section id="failures" data-key="failures">
<h2>Last failures@if(page.selectedCheck().isPresent()) of ${page.selectedCheck().get().title()}@elseif(page.hasMultipleChecks()) <small>Of the checks above. Select a check to see its last ten.</small>@endif</h2>
<table class="list failures">
<caption class="unseen">Last failures, latest first</caption>
<thead><tr><th scope="col">Time (<span data-zone>UTC</span>)</th><th scope="col">Host</th><th scope="col" class="n">Duration</th><th scope="col">Cause</th></tr></thead>
<tbody>
!{var seen = new java.util.HashMap<String, Integer>();}
@for(var run : failures)
!{var key = DisplayFormat.formatTime(run.time()) + " " + seen.merge(DisplayFormat.formatTime(run.time()), 1, Integer::sum);}
<tr data-key="${key}">
<th scope="row">@template.local(time = run.time())</th>
<td class="host">${JobRow.formatRunLocation(run.host(), run.group(), page.commonLabels())}</td>
<td class="n">${TimelineView.formatDuration(run)}</td>
<td class="cause">${ReasonText.summarize(TypeConflictMessage.simplify(run.reason()).lines().findFirst().orElse(""))}</td>
</tr>
@if(!run.output().isEmpty())
<tr class="attached" data-key="${key} output"><td colspan="4"><details class="more" data-key="output"><summary>Output</summary>@template.output(text = run.output())</details></td></tr>
@endif
@endfor
</tbody>
</table>
</section>
@endif
