@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import java.time.Instant
@param PageLayout frame
@param Instant time
<time class="ago ahead" datetime="${DisplayFormat.formatTime(time)}" title="${DisplayFormat.formatTime(time)}">${DisplayFormat.formatRelativeTime(time, frame.now())}</time>