@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.StatusPage
@param PageLayout frame
@param StatusPage page
@template.layout(frame = frame, title = "Status", content = @`
<h1>Status</h1>
<div class="columns">
<section><h2>Build</h2><dl class="pairs">
@for(var fact : page.build())
<div><dt>${fact.name()}</dt><dd class="mono">${fact.value()}</dd></div>
@endfor
<div><dt>started</dt><dd>@template.time(frame = frame, time = page.startedAt())<span class="muted"> ${DisplayFormat.formatTime(page.startedAt())}</span></dd></div>
</dl></section>
<section><h2>Storage</h2><dl class="pairs">
@for(var fact : page.storage())
<div><dt>${fact.name()}</dt><dd>${fact.value()}</dd></div>
@endfor
</dl></section>
<section><h2>Raft</h2><dl class="pairs">
@for(var fact : page.raft())
<div><dt>${fact.name()}</dt><dd>${fact.value()}</dd></div>
@endfor
</dl></section>
<section><h2>Endpoints</h2><ul class="links">
@for(var link : page.links())
<li><a href="${link.href()}">${link.title()}</a> <span class="muted">${link.description()}</span></li>
@endfor
</ul></section>
</div>
<h2>Flags</h2>
<div class="scroll"><table class="flags"><caption class="unseen">Flags in effect</caption><thead class="unseen"><tr><th scope="col">Flag</th><th scope="col">Value</th></tr></thead><tbody>
@for(var flag : page.flags().entrySet())
<tr><th scope="row" class="mono">--${flag.getKey()}</th><td class="mono">@if(flag.getValue().isEmpty())<span class="muted">–</span>@else${flag.getValue()}@endif</td></tr>
@endfor
</tbody></table></div>
`)
