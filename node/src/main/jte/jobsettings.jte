@import dev.quorumgate.gateway.rules.RuleKey
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.http.pages.view.PageLayout
@import dev.quorumgate.http.pages.view.JobPage
@param PageLayout frame
@param JobPage page
@param JobPage.CheckRow subject
!{var next = subject.nextRun();}
!{var ping = subject.buildPingCommand(frame, "");}
<section class="settings" data-key="settings">
<h2>Schedule@if(page.hasMultipleChecks()) <small>of ${subject.title()}</small>@endif</h2>
<dl class="pairs">
<div><dt>Expected</dt><dd>${next.describeSchedule()}@if(next.expectation().isPresent()), <a href="${next.expectation().get().ruleNumber().map(Links::ruleUrl).orElse(null)}">${next.describeScheduleSource()}</a>@endif</dd></div>
@if(next.expectation().isPresent())
<div><dt>Grace period</dt><dd>${next.formatGracePeriod()}, ${next.describeGraceSource()}${next.describeGraceExtension()}</dd></div>
@if(next.hasRegularSchedule())
<div><dt>Due</dt><dd>@template.local(time = next.dueTime().expectedAt()) <span class="muted" data-zone></span></dd></div>
@endif
<div><dt>Overdue after</dt><dd>@template.local(time = next.dueTime().overdueAt()) <span class="muted" data-zone></span></dd></div>
@endif
</dl>
@if(subject.check().pingSettings().isPresent())
!{var stated = subject.check().pingSettings().get();}
<p class="note" data-key="description">A ping@if(!stated.source().isEmpty()) from <code>${stated.source()}</code>@endif set <code>${String.join(", ", RuleKey.describe(stated.settings()))}</code>, @template.time(frame = frame, time = DisplayFormat.toInstant(stated.sinceNanos())). Rules take precedence. A ping with <code>schedule=none${stated.settings().runLabels().isPresent() ? "&run_labels=none" : ""}</code> removes these settings.</p>
@endif
@if(subject.retireHostUrl().isPresent() && subject.hasDataToRetire() && frame.canDelete(subject.check().lastGroup()))
<p data-key="host"><button type="button" class="danger" data-script hidden data-retire-host="${subject.retireHostUrl().get()}">Retire this host in all jobs…</button></p>
@endif
<h2>Report a run</h2>
@if(ping.isPresent())
@template.copyable(base = frame.baseUrl(), text = ping.get(), what = "the command that reports a run")
<p class="note">Put this line right after the job's command.@if(subject.check().pingSettings().isEmpty() && next.expectation().flatMap(known -> known.ruleNumber()).isEmpty()) To be notified of missed runs, add the job's interval to the URL, as in <code>?expected_every=1d</code>.@endif@if(ping.get().contains("{RUN_ID")) Set <code>RUN_ID</code> to the run's ID or date, shown as * in the check's labels.@endif@if(ping.get().contains("%")) In a crontab, <code>%</code> is a special character, so put the line in a script.@endif <a href="docs?page=docs/jobs.md#wrap-a-job">quorumgate-run also reports the duration and the output</a></p>
@template.credentials(frame = frame)
@else
<p class="note">This check cannot be addressed by URL: its label names need --push.enable-utf8-names.</p>
@endif
!{var found = page.findAdvice();}
@if(found.isPresent() || page.row().job().suggestedRule().isPresent())
<h2>Suggested settings</h2>
@endif
@if(found.isPresent())
!{var advice = found.get();}
!{var first = advice.checks().get(0);}
!{var line = first.buildPingCommand(frame, advice.parameter()).filter(any -> !advice.parameter().isEmpty());}
<details class="extra advice" data-key="${advice.message()} ${advice.parameter()}" open="${first.hasProblem() || advice.rules().isEmpty()}"><summary>${advice.message()}</summary>
@if(line.isPresent())
@if(advice.checks().size() == 1 && advice.parameter().startsWith("expected_every"))
<p>Add <code>${advice.parameter()}</code> to the ping@if(page.hasMultipleChecks()) of ${first.title()}@endif:</p>
@template.copyable(base = frame.baseUrl(), text = line.get(), what = "the ping with this setting")
@else
<%-- A line with the labels of one host, pasted on another, would report for the wrong one. --%>
<p>Add <code>${advice.parameter()}</code> to the query of the ping URL on each host that runs this job.</p>
@endif
@endif
@if(!advice.rules().isEmpty())
<p>${line.isPresent() ? "Or add" : "Add"} this to the <a href="docs?page=docs/rules.md">rules</a>, in your rules file or with <code>quorumgate rules edit</code>:</p>
@template.copyable(base = "", text = advice.rules(), what = "the rule")
@endif
</details>
@endif
@if(page.row().job().suggestedRule().isPresent())
<details class="extra" data-key="rule"><summary>${page.row().job().expectation().isPresent() ? "Runs are too irregular to detect a missed run quickly" : "Too few runs to detect a missed run"}: show a suggested rule</summary>
@template.copyable(base = "", text = page.row().job().suggestedRule().get(), what = "the rule with a schedule")
</details>
@endif
</section>
