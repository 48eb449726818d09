@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.ManualPage
@param PageLayout frame
@param ManualPage page
<%-- The text is a part of the program, and nothing in it comes from users. --%>
@template.layout(frame = frame, title = "Documentation", content = @`
<article class="manual">$unsafe{page.html()}</article>
`)
