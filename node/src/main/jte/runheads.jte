@import dev.quorumgate.gateway.jobs.model.JobOrder
@import dev.quorumgate.http.pages.view.JobsPage
@param JobsPage page = null
@template.jobhead(title = "State", style = "mood", sort = JobOrder.Sort.STATE, page = page)<th scope="col">Details</th><th scope="col" class="runs">Last 20 runs</th>@template.jobhead(title = "Last run", style = "last", sort = JobOrder.Sort.LAST_RUN, page = page)<th scope="col" class="next">Next due</th><th scope="col" class="plan">Schedule</th>