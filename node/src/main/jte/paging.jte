@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.Paging
@param Paging paging
@param String address
@if(paging.offset() > 0 || paging.endOffset() < paging.total())
<nav class="paging" aria-label="More rows">
@if(paging.offset() > 0)
<a rel="prev" href="${paging.pageUrl(address, -1)}">← Previous</a>
@endif
<span class="muted">${DisplayFormat.formatCount(paging.offset() + 1)}–${DisplayFormat.formatCount(paging.endOffset())} of ${DisplayFormat.formatCount(paging.total())}</span>
@if(paging.endOffset() < paging.total())
<a rel="next" href="${paging.pageUrl(address, 1)}">Next →</a>
@endif
</nav>
@endif
