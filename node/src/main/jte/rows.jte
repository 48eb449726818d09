@import dev.quorumgate.http.pages.view.DistributionView
@param DistributionView shown
<table class="parts"><thead class="unseen"><tr><th scope="col">${shown.isSummary() ? "Quantile" : "Bucket"}</th><th scope="col">Bar</th><th scope="col">${shown.isSummary() ? "Value" : "Count"}</th></tr></thead><tbody>
@for(var row : shown.rows())
<tr><th scope="row" class="mono">${shown.isSummary() ? "q " : ""}${row.name()}</th><td><svg class="hbar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true"><rect class="track" width="100" height="8"/><rect class="fill" width="${row.percent()}" height="8"/></svg></td><td class="n mono">${row.value()}</td></tr>
@endfor
</tbody></table>
