@import dev.quorumgate.gateway.jobs.model.FailureCause
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupRow
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.metrics.model.Label
@import java.util.List
@import java.util.Optional
@param PageLayout frame
@param FailureCause fault
@param List<Label> known = List.of()
@param long knownNanos = 0
<%-- The known labels and the known time are shown nearby, so they are not repeated. --%>
!{var isBrief = fault.timeNanos() == knownNanos;}
!{var failure = GroupRow.Failure.of(fault);}
!{var where = JobRow.formatRunLocation(fault.host(), Optional.of(fault.key()), known);}
@if(!where.isEmpty())${where}: @endif<span class="bad">${DisplayFormat.truncate(failure.reason(), 300)}</span> <span class="muted">@if(!isBrief)· ${failure.title()} @template.time(frame = frame, time = failure.time())@endif@if(!isBrief && !failure.source().isEmpty()) from ${failure.source()}@endif</span>
