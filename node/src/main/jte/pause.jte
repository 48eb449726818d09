@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.gateway.jobs.model.Job
@param PageLayout frame
@param Job.ActivePause pause
<span class="paused">Paused by ${pause.user()}@if(!pause.source().isEmpty()) from ${pause.source()}@endif; ends @template.due(frame = frame, time = pause.until())${pause.note().isEmpty() ? "." : ": " + pause.note()}</span>
