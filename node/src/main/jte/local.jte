@import dev.quorumgate.http.pages.view.DisplayFormat
@import java.time.Instant
@param Instant time
<time class="local" datetime="${DisplayFormat.formatTimeToSecond(time)}" title="${DisplayFormat.formatTimeToSecond(time)}">${DisplayFormat.formatTimeToSecond(time)}</time>