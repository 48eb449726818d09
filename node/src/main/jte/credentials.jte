@import dev.quorumgate.http.pages.view.PageLayout
@param PageLayout frame
@if(frame.isAuthenticated())
<p class="note"><a href="docs?page=docs/jobs.md#with-tls-and-a-password">Create <code>/etc/quorumgate.curl</code></a> on the job's host with the job's credentials: <code>user = NAME:PASSWORD</code>, or <code>cert</code> and <code>key</code> for a client certificate, and <code>cacert</code> for a private CA.</p>
@endif
