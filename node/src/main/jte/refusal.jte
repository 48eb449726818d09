@import dev.quorumgate.ui.Format
@import dev.quorumgate.ui.Frame
@import dev.quorumgate.ui.GroupRow
@param Frame frame
@param GroupRow.Failure failure
<p class="failure"><strong>Push refused</strong> @template.time(frame = frame, time = failure.time())@if(!failure.source().isEmpty()) from <span class="mono">${failure.source()}</span>@endif</p>
<pre class="reason">${Format.cut(failure.reason(), 300)}</pre>
