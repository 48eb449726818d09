@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.GroupView
@import dev.quorumgate.http.pages.view.Links
@param PageLayout frame
@param GroupView group
!{var mayDelete = group.row().links().path().isPresent() && frame.canDelete(group.row().key());}
<section id="opened" class="opened" data-path="${mayDelete ? group.row().links().path().get() : null}">
@if(group.lastFailure().isPresent())
<div class="notice ${group.row().failure().isPresent() ? "error" : "past"}"><strong>${group.row().failure().map(failure -> failure.isRefusal() ? "The last push was rejected" : failure.title()).orElse("An earlier push was rejected")}</strong> @template.time(frame = frame, time = group.lastFailure().get().time())@if(!group.lastFailure().get().source().isEmpty()), from <span class="mono">${group.lastFailure().get().source()}</span>@endif${group.row().failure().isPresent() ? "" : "; the latest one succeeded"}@template.reason(text = group.lastFailure().get().reason())@if(!group.lastFailure().get().output().isEmpty())<pre class="reason">${group.lastFailure().get().output()}</pre>@endif</div>
@endif
@if(group.missedRun().isPresent())
<div class="notice warning"><strong>This group is overdue.</strong> A run was expected @template.time(frame = frame, time = group.missedRun().get()).</div>
@endif
@if(group.otherHost().isPresent())
<div class="notice warning">@if(group.lastSource().isEmpty())<strong>Two hosts keep overwriting this group.</strong>@else<strong>Two hosts keep overwriting this group:</strong> <span class="mono">${group.lastSource()}</span> and <span class="mono">${group.otherHost().get()}</span>.@endif Each PUT overwrites the other's metrics. Add a grouping label such as <code>instance</code>.</div>
@endif
<dl class="facts">
<div><dt>Last push</dt><dd>@if(group.row().pushTime().isPresent())@template.time(frame = frame, time = group.row().pushTime().get())@else never@endif</dd></div>
@if(!group.lastSource().isEmpty())
<div><dt>Last PUT from</dt><dd class="mono">${group.lastSource()}</dd></div>
@endif
<div><dt>Metrics</dt><dd>${DisplayFormat.formatCount(group.row().familyCount())}</dd></div>
<div><dt>Series</dt><dd>${DisplayFormat.formatCount(group.row().size().series())}</dd></div>
<div><dt>Size</dt><dd>${DisplayFormat.formatBytes(group.row().size().bytes())}</dd></div>
@if(group.rules().isSum())
<div><dt>Aggregation</dt><dd>each push adds to the totals</dd></div>
@endif
<div><dt>${group.row().isExpired() ? "Push time expires" : "Expires"}</dt><dd>@if(group.rules().expiry().isPresent())@template.due(frame = frame, time = group.rules().expiry().get())@else never@endif</dd></div>
</dl>
@for(var rule : group.rules().appliedRules())
<p class="applied"><a href="${Links.ruleUrl(rule.number())}">Rule ${rule.id()}</a> <code>${String.join(", ", rule.settings())}</code></p>
@endfor
<ul class="values times">
@for(var time : group.timeFamilies())
<li title="${time.help()}"><a href="${frame.prometheusUrl().map(url -> time.graphUrl(url, group.row())).orElse(null)}">${time.name()}</a> <b>${time.series().get(0).displayValue()}</b></li>
@endfor
</ul>
@if(group.row().isExpired())
<p class="empty">The metrics of this group have expired because of a <a href="docs?page=docs/rules.md">rule</a>. The <a href="trash">trash</a> keeps them for up to a day.</p>
@elseif(!group.focus().metric().isEmpty())
<p class="note">${group.families().isEmpty() ? "The group has no such metric." : "Only one metric is shown, from series " + DisplayFormat.formatCount(group.focus().offset() + 1L) + " on."} <a href="${group.row().links().pageUrl()}">Show all metrics</a></p>
@elseif(group.families().isEmpty())
<p class="empty">There are no metrics in this group.</p>
@endif
@for(int i = 0; i < group.families().size(); i++)
@template.family(frame = frame, family = group.families().get(i), group = group.row(), focus = group.focus(), open = group.isExpanded(i), mayDelete = mayDelete)
@endfor
@if(group.omittedFamilyCount() > 0)
<p class="muted">${DisplayFormat.formatCount(group.omittedFamilyCount(), "more metric")} not shown. <a href="${group.row().links().textFormatUrl()}">View all metrics as text</a></p>
@endif
@if(mayDelete && !group.families().isEmpty())
<details class="extra" data-key="/series" data-script hidden><summary>Delete matching series</summary>
<form class="matching" data-delete-matching>
<input type="text" name="match" required maxlength="10000" aria-label="PromQL selector of the series" placeholder="views_total{release=&quot;1.0&quot;}" autocomplete="off" autocapitalize="off" spellcheck="false">
<button type="submit" class="danger">Delete…</button>
</form>
</details>
@endif
<details class="extra" data-key="/text"><summary>Exposition text</summary>
@if(!group.text().isEmpty())
@template.copyable(base = "", text = group.text(), what = "the exposition text")
@endif
<p class="muted">@if(!group.isTextComplete())This text is incomplete. @endif<a href="${group.row().links().textFormatUrl()}">${group.isTextComplete() ? "Open as plain text" : "Open the complete text"}</a>. Native histogram buckets cannot be shown in this format.</p>
</details>
<details class="extra" data-key="/curl"><summary>Push and delete with curl</summary>
@if(group.row().links().path().isPresent())
@if(group.rules().isSum())
<p>Add the values in a file to the totals:</p>
@else
<p>Replace the whole group with the contents of a file:</p>
@template.copyable(base = frame.baseUrl(), text = frame.curlCommandPrefix() + " -m 10 -T metrics.txt " + frame.baseUrl() + "/metrics" + group.row().links().path().get(), what = "the command that replaces the group")
<p>Update only the metrics in the file:</p>
@endif
@template.copyable(base = frame.baseUrl(), text = frame.curlCommandPrefix() + " -m 10 --data-binary @metrics.txt " + frame.baseUrl() + "/metrics" + group.row().links().path().get(), what = "the command that pushes to the group")
<p>Report the end of a run, with its exit code:</p>
@template.copyable(base = frame.baseUrl(), text = frame.buildPingCommand(group.row().links().path().get(), ""), what = "the command that reports a run")
<p>Delete the group's metrics. To clear a failed run or stop monitoring, <a href="${Links.jobUrl(group.row().key().job())}">retire the check</a> instead.</p>
@template.copyable(base = frame.baseUrl(), text = frame.curlCommandPrefix() + " -X DELETE " + frame.baseUrl() + "/metrics" + group.row().links().path().get(), what = "the command that deletes the group")
@template.credentials(frame = frame)
@else
<p class="muted">This group cannot be addressed by URL: its label names need --push.enable-utf8-names.</p>
@endif
</details>
</section>
