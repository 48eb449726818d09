@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.JobRow
@param Frame frame
@param JobRow.NextRun next
@param boolean hasNeverRun
@if(next.isMissed())
<span class="warn">${hasNeverRun ? "Has never run." : "Did not run."} It was expected @template.time(frame = frame, time = next.due().expectedAt()).</span>
@elseif(next.isLate())
<span class="warn">Not overdue, but late. It was expected @template.time(frame = frame, time = next.due().expectedAt()), and is overdue @template.due(frame = frame, time = next.due().overdueAt()).</span>
@endif
