@import dev.quorumgate.http.pages.view.DisplayFormat
@import java.time.Instant
@param Instant time
<time class="local" datetime="${DisplayFormat.second(time)}" title="${DisplayFormat.second(time)}">${DisplayFormat.second(time)}</time>