@import dev.quorumgate.gateway.jobs.model.JobOrder
@import dev.quorumgate.http.pages.view.JobsPage
@param String title
@param String style
@param JobOrder.Sort sort
@param JobsPage page
<%-- A column heading. Without a page, the table cannot be sorted. --%>
<th scope="col" class="${style}" aria-sort="${page == null ? null : page.ariaSort(sort)}">@if(page == null)${title}@else<a href="${page.sortUrl(sort)}">${title}@if(page.order().sort() == sort)<span class="arrow" aria-hidden="true">${page.order().isDescending() ? "↓" : "↑"}</span>@endif</a>@endif</th>
