@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import java.time.Instant
@param PageLayout frame
@param Instant time
<time class="ago" datetime="${DisplayFormat.time(time)}" title="${DisplayFormat.time(time)}">${DisplayFormat.ago(time, frame.now())}</time>