@import dev.quorumgate.http.pages.view.Format
@import java.time.Instant
@param Instant time
<time class="local" datetime="${Format.second(time)}" title="${Format.second(time)}">${Format.second(time)}</time>