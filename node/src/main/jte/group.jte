@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupView
@import dev.quorumgate.http.pages.view.Links
@param PageLayout frame
@param GroupView group
@template.layout(frame = frame, title = group.row().title(), content = @`
<p class="crumb"><a href="groups">← All groups</a> · <a href="${Links.jobUrl(group.row().key().job())}">Job page</a></p>
<div class="title">
<h1>@template.labels(labels = group.row().labels(), most = 20000, search = "")</h1>
@if(group.row().links().path().isPresent() && frame.canDelete(group.row().key()))
<button type="button" class="danger" data-script hidden data-delete="${group.row().links().path().get()}">Delete this group…</button>
@endif
</div>
@template.opened(frame = frame, group = group)
`)
