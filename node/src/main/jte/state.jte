@import dev.quorumgate.http.pages.view.JobRow
@param JobRow.NextRun next
<span class="state ${next.state().lowerCaseName()}${next.isOverdueByLearnedInterval() ? " guess" : ""}">${next.state().lowerCaseName()}</span>