@import dev.quorumgate.http.pages.view.PageLayout
@import gg.jte.Content
@param PageLayout frame
@param String title
@param Content content
<!doctype html>
<html lang="en" data-theme="${frame.theme()}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="same-origin">
<title>${title} · Quorumgate</title>
<link rel="icon" href="static/icon.svg" type="image/svg+xml">
<link rel="stylesheet" href="static/page.css">
<script type="module" src="static/page.js"></script>
</head>
<body data-now="${frame.nowMillis()}">
<a class="skip" href="#main">Skip to the content</a>
<header>
<div class="bar">
<a class="brand" href="./"><svg class="mark" viewBox="0 0 20 20" aria-hidden="true"><path d="M10 4 4 15h12z"/><circle cx="10" cy="4" r="3"/><circle cx="4" cy="15" r="3"/><circle cx="16" cy="15" r="3"/></svg>Quorumgate</a>
<nav aria-label="Pages">
@for(var tab : frame.permittedTabs())
<a href="${tab.href()}" aria-current="${tab == frame.tab() ? "page" : null}">${tab.title()}</a>
@endfor
@if(frame.canLogIn())
<a href="login">Log in</a>
@endif
</nav>
<div class="standing">
<a href="${frame.clusterLink()}" class="node" title="The node that served this page. Show the cluster."><span class="dot ${frame.severityCssClass()}"></span><span class="mono">${frame.nodeName()}</span> <span class="muted">${frame.role()}</span></a>
<label class="refresh" data-script hidden><input type="checkbox" id="refresh" autocomplete="off" checked> Auto-refresh</label>
<button type="button" id="theme" class="quiet" data-script hidden aria-label="Switch between the light and dark themes">◐</button>
</div>
</div>
<%-- Above jobs, a healthy cluster would be taken for healthy jobs. --%>
<p id="health" class="${frame.health().cssClass()}" data-leader="${frame.health().hasLeader() ? "yes" : "no"}" hidden="${frame.tab() == PageLayout.Tab.JOBS && frame.health().cssClass().equals("fine")}"><span class="dot ${frame.health().cssClass()}"></span><a href="${frame.clusterLink()}">${frame.health().message()}</a>
@if(!frame.health().nodes().isEmpty())
<span class="online">Online:@for(var node : frame.health().nodes()) <a href="${node.href().orElse(null)}">${node.name()}</a>@endfor</span>
@endif
</p>
</header>
<div id="notices" aria-live="polite" aria-relevant="additions">
@for(var notice : frame.notices())
<section class="notice ${notice.level().cssClass()}" data-key="${notice.title()}"><strong>${notice.title()}</strong> ${notice.text()}</section>
@endfor
<section id="unreachable" class="notice error" data-own hidden></section>
</div>
<main id="main" tabindex="-1">
${content}
</main>
<p id="held" data-own hidden>The list has changed. Rows are not reordered while the pointer is over the list.</p>
<p id="toast" role="status" aria-live="polite" data-own></p>
<p id="heard" class="unseen" role="status" aria-live="polite" data-own></p>
</body>
</html>
