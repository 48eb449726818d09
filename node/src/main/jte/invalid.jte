@import dev.quorumgate.http.pages.view.PageLayout
@param PageLayout frame
@param String search
@param String mistake
@template.layout(frame = frame, title = frame.tab().title(), content = @`
@template.search(frame = frame, search = search, mistake = mistake)
<div class="found"><p>Invalid filter</p></div>
<div class="empty"><p>Search for words, for labels such as <code>instance=web-17</code>, or with matchers such as <code>{job=~"etl-.*", zone!="eu"}</code>.</p></div>
`)
