@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.manual.ManualPage
@param PageLayout frame
@param ManualPage page
<%-- The text is a part of the program, and nothing in it comes from users. --%>
@template.layout(frame = frame, title = page.title(), content = @`
<div class="documentation">
<article class="manual">$unsafe{page.html()}</article>
<nav aria-label="Manual">
@for(var section : page.navigation())
<h2>${section.title()}</h2>
@for(var entry : section.entries())
<a href="${entry.href()}" aria-current="${entry.isCurrent() ? "page" : null}">${entry.title()}</a>
@endfor
@endfor
</nav>
</div>
`)
