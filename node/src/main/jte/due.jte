@import dev.quorumgate.http.pages.view.Format
@import dev.quorumgate.http.pages.view.Frame
@import java.time.Instant
@param Frame frame
@param Instant time
<time class="ago ahead" datetime="${Format.time(time)}" title="${Format.time(time)}">${Format.fromNow(time, frame.now())}</time>