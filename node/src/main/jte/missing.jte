@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobRow
@param PageLayout frame
@param JobRow.NextRun next
@param boolean hasNeverRun
@if(next.isMissed())
<span class="warn">${hasNeverRun ? "Has never run." : "Did not run."} A run was expected @template.time(frame = frame, time = next.dueTime().expectedAt()).</span>
@elseif(next.isLate())
<span class="warn">Late, but not yet overdue. A run was expected @template.time(frame = frame, time = next.dueTime().expectedAt()), and becomes overdue @template.due(frame = frame, time = next.dueTime().overdueAt()).</span>
@endif
