@import dev.quorumgate.http.pages.view.ClusterPage
@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.PageLayout
@param PageLayout frame
@param ClusterPage page
@template.layout(frame = frame, title = "Cluster", content = @`
<h1>Cluster</h1>
<dl class="tiles">
<div><dt>Leader</dt><dd id="leader">@if(page.leader().isPresent())<span class="mono">${page.leader().get()}</span>@else<span class="bad">No leader</span>@endif</dd></div>
<div><dt>Members online</dt><dd id="answering">${page.formatReachableCount()}</dd></div>
<div><dt>Served by</dt><dd class="mono">${page.node().self().name()}</dd></div>
<div><dt>Term</dt><dd>${DisplayFormat.formatCount(page.view().term())}</dd></div>
<div><dt>Commit index</dt><dd>${page.commitIndex()}</dd></div>
<div><dt>Local applied index</dt><dd id="applied">${page.appliedIndex()}</dd></div>
</dl>
<div class="scroll" role="region" aria-label="Members" tabindex="0">
<table class="members">
<caption class="unseen">Members of the cluster</caption>
<thead><tr><th scope="col" title="Name, Raft address and admin address">Member</th><th scope="col">Role</th><th scope="col">Health</th><th scope="col" class="n" title="Time since the member last responded to the leader">Last seen</th><th scope="col" class="n" title="Log entries not yet replicated to the member">Lag</th><th scope="col" class="n">Applied</th><th scope="col" class="n">Groups</th><th scope="col" class="n">Disk free</th><th scope="col">Version</th><th scope="col" class="n">Uptime</th></tr></thead>
<tbody>
@for(var member : page.members())
<tr data-key="${member.member().id().toString()}">
<th scope="row"><span class="mono name">${member.member().name()}</span>@if(member.isSelf()) <span class="tag">this node</span>@endif<span class="mono where">${member.member().raftAddress()}</span><span class="mono where">${member.member().adminAddress()}</span></th>
<td>@if(member.isLeader())<span class="tag strong">leader</span>@else<span class="role">${member.role()}</span>@endif@if(member.isDrained()) <span class="tag warning">drained</span>@endif</td>
<td class="health"><span class="dot ${member.healthCssClass()}"></span>@for(var alarm : member.alarms())<span class="tag error">${alarm.kind().name()}</span> @endfor${member.describeHealth()}</td>
<td class="n">${member.timeSinceLastContact()}</td>
<td class="n">${member.replicationLag()}</td>
<td class="n">${member.appliedIndex()}</td>
<td class="n">${member.groupCount()}</td>
<td class="n" title="${member.describeDiskCapacity()}">${member.diskFree()}</td>
<td class="mono">${member.version()}</td>
<td class="n">${member.uptime()}</td>
</tr>
@endfor
</tbody>
</table>
</div>
<p class="muted"><code>quorumgate status</code> shows the same information on the command line.</p>
@if(!page.clusterId().isEmpty())
<p class="muted">Cluster ID <code>${page.clusterId()}</code></p>
@endif
`)
