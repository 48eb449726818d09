@import dev.quorumgate.gateway.jobs.Fault
@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.GroupRow
@import dev.quorumgate.http.pages.view.JobRow
@import java.util.Optional
@param Frame frame
@param Fault fault
!{var failure = GroupRow.Failure.of(fault);}
!{var where = JobRow.where(fault.host(), Optional.of(fault.key()));}
<span class="bad">${Format.cut(failure.reason(), 300)}</span> <span class="muted">· ${failure.title()} @template.time(frame = frame, time = failure.time())@if(!where.isEmpty()) on ${where}@endif@if(!failure.source().isEmpty()) from ${failure.source()}@endif</span>
