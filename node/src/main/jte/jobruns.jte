@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobPage
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.Strip
@param Frame frame
@param JobPage page
!{var strip = page.strip();}
<section data-key="runs">
<h2>Runs@if(page.chosen().isPresent()) of ${page.chosen().get().title()}@endif <small>${strip.runsText()}@if(!strip.durationText().isEmpty()); ${strip.durationText()}@endif</small></h2>
@if(strip.runs().isEmpty())
<p class="empty">No run has been reported yet.</p>
@else
<table class="list history">
<caption class="unseen">Runs, latest first</caption>
<thead><tr><th scope="col">Time (<span data-zone>UTC</span>)</th><th scope="col">Result</th><th scope="col">Host</th><th scope="col" class="n">Duration</th><th scope="col">Cause and output</th></tr></thead>
<tbody>
!{var seen = new java.util.HashMap<String, Integer>();}
@for(var run : strip.latestFirst())
<%-- An open output stays with its run by this key, and two runs may have the same time. --%>
<tr data-key="${Format.time(run.time())} ${seen.merge(Format.time(run.time()), 1, Integer::sum)}">
<th scope="row">@template.local(time = run.time())</th>
<td class="result-${run.result().word()}">${run.result().word()}</td>
<td class="host">${JobRow.where(run.host(), run.group())}</td>
<td class="n">${Strip.durationOf(run)}</td>
<td class="cause">${Format.cut(Format.reason(run.reason()), 300)}@if(!run.output().isEmpty())<details class="more" data-key="output"><summary>Output</summary><pre class="reason">${run.output()}</pre></details>@endif</td>
</tr>
@endfor
</tbody>
</table>
@endif
@if(page.olderOutput().isPresent())
<details class="more" data-key="output"><summary>Output of the last failure, @template.time(frame = frame, time = Format.instant(page.olderOutput().get().timeNanos()))</summary><pre class="reason">${page.olderOutput().get().output()}</pre></details>
@endif
</section>
