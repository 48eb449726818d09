@import dev.quorumgate.cluster.model.RefusedPush
@import dev.quorumgate.gateway.jobs.StandingRejections
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.http.pages.view.PageLayout
@param PageLayout frame
@param RefusedPush push
<p class="notice warning" id="rejection" data-key="rejection"><strong>A request of this job was rejected</strong> @template.time(frame = frame, time = push.time()) with ${StandingRejections.describeCause(push)}@if(!push.source().isEmpty()), from <code>${push.sourceHost()}</code>@endif. The job may be running without being able to report. <a href="${Links.buildUrl("refused", "q", Links.jobSearchTerm(push.job()))}">Show the rejected requests</a></p>
