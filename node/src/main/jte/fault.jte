@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.GroupRow
@param Frame frame
@param GroupRow.Failure failure
<p class="failure"><strong>${failure.title()}</strong> @template.time(frame = frame, time = failure.time())@if(!failure.source().isEmpty()) from <span class="mono">${failure.source()}</span>@endif</p>
<pre class="reason">${Format.cut(failure.reason(), 300)}</pre>
