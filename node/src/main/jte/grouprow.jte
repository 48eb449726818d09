@import java.util.List
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupRow
@import dev.quorumgate.http.pages.view.GroupsPage
@param PageLayout frame
@param GroupRow row
@param String search
@param List<String> words
<tr class="group" data-key="${row.id()}">
<td class="toggle"><button type="button" class="disclose" data-script hidden data-open aria-expanded="false" aria-label="Open ${row.title()}"></button></td>
<th scope="row" class="what">@template.labels(labels = row.visibleLabels(), most = GroupsPage.VALUE_LENGTH_MAX, search = search)@if(row.omittedLabelCount() > 0)<span class="muted">and ${DisplayFormat.formatCount(row.omittedLabelCount(), "more label")}</span>@endif
@if(row.failure().isPresent())
@template.fault(frame = frame, failure = row.failure().get())
@endif
<ul class="values">
@if(row.isExpired())
<li>expired</li>
@endif
@for(var family : row.preview())
!{var time = family.singleSeries().flatMap(family::valueAsTimestamp);}
<li>${DisplayFormat.formatLabel(family.name(), 80)} @if(time.isPresent())<b>@template.time(frame = frame, time = time.get())</b>@elseif(family.singleSeries().isPresent())<b title="${family.exactValueIfDifferent(family.singleSeries().get()).isEmpty() ? null : family.exactValueIfDifferent(family.singleSeries().get())}">${family.formatWithUnit(family.singleSeries().get())}</b>@else(${DisplayFormat.formatCount(family.seriesCount())} series)@endif</li>
@endfor
@if(row.familyCount() > row.preview().size())
<li>and ${DisplayFormat.formatCount(row.familyCount() - row.preview().size())} more</li>
@endif
</ul>
</th>
<td>@if(row.pushTime().isPresent())@template.time(frame = frame, time = row.pushTime().get())@else<span class="muted">never</span>@endif</td>
<td class="n"><a class="details" href="${row.links().searchUrl(words)}">${DisplayFormat.formatCount(row.familyCount(), "metric")}</a></td><td class="n wide">${DisplayFormat.formatCount(row.size().series())}</td><td class="n">${DisplayFormat.formatBytes(row.size().bytes())}</td>
<td class="act">@if(row.deletionPath().isPresent() && frame.canDelete(row.key()))<button type="button" class="quiet danger" data-script hidden data-delete="${row.deletionPath().get()}" aria-label="Delete ${row.title()}">Delete</button>@endif</td>
</tr>
