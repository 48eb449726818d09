@import dev.quorumgate.http.pages.view.PageLayout
@param PageLayout frame
@param String title
@param String text
@template.layout(frame = frame, title = title, content = @`
<div class="empty"><h1>${title}</h1><p>${text}</p><p><a href="./">All jobs</a> · <a href="trash">Trash</a></p></div>
`)
