@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import dev.quorumgate.http.pages.view.GroupRow
@import dev.quorumgate.metrics.model.Label
@import java.util.List
@param Frame frame
@param GroupRow.Failure failure
@param List<Label> where = List.of()
<p class="failure"><strong>${failure.title()}</strong> @template.time(frame = frame, time = failure.time())@if(!where.isEmpty()) on @template.labels(labels = where, most = 80)@endif@if(!failure.source().isEmpty()) from <span class="mono">${failure.source()}</span>@endif</p>
<pre class="reason">${Format.cut(failure.reason(), 300)}</pre>
