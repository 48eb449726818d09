@import dev.quorumgate.http.pages.view.FamilyView
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupRow
@import dev.quorumgate.gateway.query.SeriesFocus
@import java.util.List
@param PageLayout frame
@param GroupRow group
@param FamilyView family
@param SeriesFocus focus
@param boolean open
@param boolean mayDelete
<%-- A page may have 500 of these buttons, so the style sheet replaces their usual attributes. --%>
<details class="family" data-key="${family.name()}" open="${open}">
<summary><span class="name mono">${DisplayFormat.truncate(family.name(), 500)}</span> <span class="type">${family.type()}</span>
@if(family.singleSeries().isPresent())
<span class="preview"><span class="mono">${family.formatWithUnit(family.singleSeries().get())}</span>@if(!family.exactValueIfDifferent(family.singleSeries().get()).isEmpty()) <span class="muted mono">${family.exactValueIfDifferent(family.singleSeries().get())}</span>@endif@if(family.valueAsTimestamp(family.singleSeries().get()).isPresent()) <span class="muted">@template.time(frame = frame, time = family.valueAsTimestamp(family.singleSeries().get()).get())</span>@endif</span>
@else
<span class="preview muted">${DisplayFormat.formatCount(family.seriesCount())} series</span>
@endif
<span class="when">@template.time(frame = frame, time = family.pushTime())</span></summary>
<div class="within">
@if(family.isWithheld())
<p class="notice warning"><strong>Not exposed:</strong> another group already has the same series.</p>
@endif
<p class="help">${DisplayFormat.truncate(family.help(), 2000)}@if(!family.unit().isEmpty()) <span class="muted">Unit: ${family.unit()}.</span>@endif@if(frame.prometheusUrl().isPresent()) <a class="graph" href="${family.graphUrl(frame.prometheusUrl().get(), group)}">Graph in Prometheus</a>@endif</p>
@if(family.singleUnlabeledSeries().isPresent())
@if(family.singleUnlabeledSeries().get().distribution().isPresent())
@template.distribution(shown = family.singleUnlabeledSeries().get().distribution().get())
@endif
@elseif(!family.series().isEmpty())
<table class="series">
<thead><tr><th scope="col">Labels</th>@if(family.shouldShowBars() && family.series().get(0).distribution().isEmpty())<th scope="col" class="barred"><span class="unseen">Bar</span></th>@endif<th scope="col" class="n">Value</th>@if(mayDelete)<td></td>@endif</tr></thead>
<tbody>
@for(var series : family.series())
<tr data-key="${series.labelsHash()}">
<td>@if(series.labels().isEmpty())<span class="muted">no labels</span>@else@template.labels(labels = series.labels(), most = 400)@endif</td>
@if(series.distribution().isPresent())
<td class="spread">@template.distribution(shown = series.distribution().get())</td>
@else
@if(family.shouldShowBars())
<td class="barred"><svg class="hbar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true"><rect class="track" width="100" height="8"/><rect class="fill" width="${family.barLengthPercent(series)}" height="8"/></svg></td>
@endif
<td class="n mono value" title="${series.exactValue()}">${family.formatWithUnit(series)}@if(!family.exactValueIfDifferent(series).isEmpty()) <span class="muted">${family.exactValueIfDifferent(series)}</span>@endif@if(family.valueAsTimestamp(series).isPresent())<br>@template.time(frame = frame, time = family.valueAsTimestamp(series).get())@endif</td>
@endif
@if(mayDelete)
!{var selector = family.buildSelector(series.labels());}
<td>@if(selector.isPresent())<button data-delete-series="${selector.get()}">Delete</button>@endif</td>
@endif
</tr>
@endfor
</tbody>
</table>
@endif
@if(family.omitsDistribution())
<p><a href="${group.links().metricUrl(focus.words(), family.name(), 0)}">Show details</a></p>
@elseif(family.countRemainingSeries(focus.offset()) > 0)
<p class="muted">${DisplayFormat.formatCount(family.countRemainingSeries(focus.offset()))} more series are not shown. <a href="${group.links().metricUrl(focus.words(), family.name(), focus.offset() + family.series().size())}">Show the next series</a></p>
@endif
@if(mayDelete && family.buildSelector(List.of()).isPresent())
<button data-delete-metric="${family.buildSelector(List.of()).get()}">Delete metric…</button>
@endif
</div>
</details>
