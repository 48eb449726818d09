@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.Paging
@param Paging paging
@param String address
@if(paging.offset() > 0 || paging.end() < paging.total())
<nav class="paging" aria-label="More rows">
@if(paging.offset() > 0)
<a rel="prev" href="${paging.link(address, -1)}">← Previous</a>
@endif
<span class="muted">${DisplayFormat.count(paging.offset() + 1)}–${DisplayFormat.count(paging.end())} of ${DisplayFormat.count(paging.total())}</span>
@if(paging.end() < paging.total())
<a rel="next" href="${paging.link(address, 1)}">Next →</a>
@endif
</nav>
@endif
