@import java.util.List
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupRow
@import dev.quorumgate.http.pages.view.GroupsPage
@param PageLayout frame
@param GroupRow row
@param String search
<tr class="group" data-key="${row.id()}">
<td class="toggle"><button type="button" class="disclose" data-script hidden data-open aria-expanded="false" aria-label="Open ${row.title()}"></button></td>
<th scope="row" class="what">@template.labels(labels = row.firstLabels(), most = GroupsPage.VALUE_LENGTH_MAX, search = search)@if(row.furtherLabels() > 0)<span class="muted">and ${DisplayFormat.count(row.furtherLabels(), "more label")}</span>@endif
@if(row.failure().isPresent())
@template.fault(frame = frame, failure = row.failure().get())
@endif
<ul class="values">
@if(row.isExpired())
<li>expired</li>
@endif
@for(var family : row.preview())
!{var time = family.only().flatMap(family::time);}
<li>${DisplayFormat.label(family.name(), 80)} @if(time.isPresent())<b>@template.time(frame = frame, time = time.get())</b>@elseif(family.only().isPresent())<b title="${family.exact(family.only().get()).isEmpty() ? null : family.exact(family.only().get())}">${family.spoken(family.only().get())}</b>@else(${DisplayFormat.count(family.seriesCount())} series)@endif</li>
@endfor
@if(row.families() > row.preview().size())
<li>and ${DisplayFormat.count(row.families() - row.preview().size())} more</li>
@endif
</ul>
</th>
<td>@if(row.pushed().isPresent())@template.time(frame = frame, time = row.pushed().get())@else<span class="muted">never</span>@endif</td>
<td class="n"><a class="details" href="${row.address().page()}">${DisplayFormat.count(row.families(), "metric")}</a></td><td class="n wide">${DisplayFormat.count(row.size().series())}</td><td class="n">${DisplayFormat.bytes(row.size().bytes())}</td>
<td class="act">@if(row.shortPath().isPresent() && frame.mayDelete(row.key()))<button type="button" class="quiet danger" data-script hidden data-delete="${row.shortPath().get()}" aria-label="Delete ${row.title()}">Delete</button>@endif</td>
</tr>
