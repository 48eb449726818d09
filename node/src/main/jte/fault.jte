@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupRow
@param PageLayout frame
@param GroupRow.Failure failure
<p class="failure"><strong>${failure.title()}</strong> @template.time(frame = frame, time = failure.time())@if(!failure.source().isEmpty()) from <span class="mono">${failure.source()}</span>@endif</p>
@template.reason(text = DisplayFormat.truncate(failure.reason(), 300))
