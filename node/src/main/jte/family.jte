@import dev.quorumgate.http.pages.view.FamilyView
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupRow
@import java.util.List
@param PageLayout frame
@param GroupRow group
@param FamilyView family
@param boolean open
@param boolean mayDelete
<%-- A page may have 500 of these buttons, so the style sheet replaces their usual attributes. --%>
<details class="family" data-key="${family.name()}" open="${open}">
<summary><span class="name mono">${DisplayFormat.cut(family.name(), 500)}</span> <span class="type">${family.type()}</span>
@if(family.only().isPresent())
<span class="preview"><span class="mono">${family.spoken(family.only().get())}</span>@if(!family.exact(family.only().get()).isEmpty()) <span class="muted mono">${family.exact(family.only().get())}</span>@endif@if(family.time(family.only().get()).isPresent()) <span class="muted">@template.time(frame = frame, time = family.time(family.only().get()).get())</span>@endif</span>
@else
<span class="preview muted">${DisplayFormat.count(family.seriesCount())} series</span>
@endif
<span class="when">@template.time(frame = frame, time = family.pushed())</span></summary>
<div class="within">
@if(family.isWithheld())
<p class="notice warning"><strong>Not exposed:</strong> another group already has the same series.</p>
@endif
<p class="help">${DisplayFormat.cut(family.help(), 2000)}@if(!family.unit().isEmpty()) <span class="muted">Unit: ${family.unit()}.</span>@endif@if(frame.prometheus().isPresent()) <a class="graph" href="${family.graph(frame.prometheus().get(), group)}">Graph in Prometheus</a>@endif</p>
@if(family.unlabelled().isPresent())
@if(family.unlabelled().get().distribution().isPresent())
@template.distribution(shown = family.unlabelled().get().distribution().get())
@endif
@elseif(!family.series().isEmpty())
<table class="series">
<thead><tr><th scope="col">Labels</th>@if(family.hasBars() && family.series().get(0).distribution().isEmpty())<th scope="col" class="barred"><span class="unseen">Bar</span></th>@endif<th scope="col" class="n">Value</th>@if(mayDelete)<td></td>@endif</tr></thead>
<tbody>
@for(var series : family.series())
<tr data-key="${series.key()}">
<td>@if(series.labels().isEmpty())<span class="muted">no labels</span>@else@template.labels(labels = series.labels(), most = 400)@endif</td>
@if(series.distribution().isPresent())
<td class="spread">@template.distribution(shown = series.distribution().get())</td>
@else
@if(family.hasBars())
<td class="barred"><svg class="hbar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true"><rect class="track" width="100" height="8"/><rect class="fill" width="${family.percent(series)}" height="8"/></svg></td>
@endif
<td class="n mono value" title="${series.exact()}">${family.spoken(series)}@if(!family.exact(series).isEmpty()) <span class="muted">${family.exact(series)}</span>@endif@if(family.time(series).isPresent())<br>@template.time(frame = frame, time = family.time(series).get())@endif</td>
@endif
@if(mayDelete)
!{var selector = family.selector(series.labels());}
<td>@if(selector.isPresent())<button data-delete-series="${selector.get()}">Delete</button>@endif</td>
@endif
</tr>
@endfor
</tbody>
</table>
@endif
@if(family.hiddenCount() > 0)
<p class="muted">${DisplayFormat.count(family.hiddenCount())} more series are not shown; see the exposition text.</p>
@endif
@if(mayDelete && family.selector(List.of()).isPresent())
<button data-delete-metric="${family.selector(List.of()).get()}">Delete metric…</button>
@endif
</div>
</details>
