@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.TimelineView
@param PageLayout frame
@param TimelineView strip
@param long lastRunNanos
@param JobRow.NextRun next
<td class="runs"><svg class="strip" viewBox="0 -1 200 22" preserveAspectRatio="none" role="img" aria-label="Last runs: ${strip.summarizeRuns()}">@for(var bar : strip.buildBars())<g class="${bar.result()}"><title>${bar.title()}</title><rect x="${bar.x() + 1}" y="${bar.y()}" width="7" height="${bar.height()}"/>@if(bar.result().equals("failed"))<path d="M${bar.x() + 2} 15l5 4m0-4l-5 4"/>@endif</g>@endfor</svg></td>
<td class="last">@if(lastRunNanos != 0)@template.time(frame = frame, time = DisplayFormat.toInstant(lastRunNanos))@else<span class="muted">never</span>@endif</td>
<td class="next">@if(next.isPastExpectedTime())@template.time(frame = frame, time = next.dueTime().expectedAt())@elseif(next.hasRegularSchedule())@template.due(frame = frame, time = next.dueTime().expectedAt())@else<span class="muted">unknown</span>@endif</td>
<td class="plan${next.expectation().isEmpty() ? " muted" : ""}">${next.describeSchedule()}</td>
