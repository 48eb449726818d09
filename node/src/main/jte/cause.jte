@import dev.quorumgate.gateway.jobs.model.FailureCause
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupRow
@import dev.quorumgate.http.pages.view.JobRow
@import dev.quorumgate.http.pages.view.ReasonText
@import dev.quorumgate.metrics.model.Label
@import java.util.List
@import java.util.Optional
@param PageLayout frame
@param FailureCause fault
@param List<Label> known = List.of()
@param long knownNanos = 0
@param boolean isComplete = false
<%-- The known labels and the known time are shown nearby, so they are not repeated. --%>
!{var isBrief = fault.timeNanos() == knownNanos;}
!{var failure = GroupRow.Failure.of(fault);}
!{var where = JobRow.formatRunLocation(fault.host(), Optional.of(fault.key()), known);}
!{var isBlock = isComplete && !ReasonText.fitsOnOneLine(failure.reason());}
<%-- The reason comes first, because a narrow cell cuts off the end. --%>
@if(!isBlock)<span class="bad">${ReasonText.summarize(failure.reason())}</span>@endif@if(!where.isEmpty())${isBlock ? "" : " · "}${where}@endif <span class="muted">@if(!isBrief)${isBlock && where.isEmpty() ? "" : "· "}${failure.title()} @template.time(frame = frame, time = failure.time())@endif@if(!isBrief && !failure.source().isEmpty()) from ${failure.source()}@endif</span>
@if(isBlock)@template.reason(text = failure.reason())@endif
