@import dev.quorumgate.http.pages.view.JobRow
@param JobRow.NextRun next
<span class="state ${next.state().word()}${next.isGuess() ? " guess" : ""}">${next.state().word()}</span>