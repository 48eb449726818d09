@import dev.quorumgate.state.select.PromQl
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.Links
@param PageLayout frame
@param String name
@param java.util.Optional<dev.quorumgate.cluster.model.RefusedPush> rejection
@template.layout(frame = frame, title = "No such job", content = @`
@if(rejection.isPresent())
@template.rejection(frame = frame, push = rejection.get())
@endif
<div class="empty">
<h1>No such job</h1>
@if(name.isEmpty())
<p>A job URL must contain the job name: <code>job?name=some_job</code></p>
@else
<p>There is no job “${DisplayFormat.formatLabel(name, 200)}” that you have permission to view. A job appears after its first push or ping.</p>
<p>If it was retired or deleted, the <a href="${Links.buildUrl("trash", "q", Links.jobSearchTerm(name))}">trash</a> may still have it. You can also <a href="${Links.buildUrl("./", "q", PromQl.quote(name))}">search for this name</a>, or look at its <a href="${Links.buildUrl("refused", "q", Links.jobSearchTerm(name))}">refused pushes</a>.</p>
@endif
<p><a href="./">All jobs</a></p>
</div>
`)
