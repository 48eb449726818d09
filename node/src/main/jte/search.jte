@import dev.quorumgate.http.pages.view.PageLayout
@import java.util.Map
@param PageLayout frame
@param String search
@param String mistake = ""
@param Map<String, String> kept = java.util.Map.of()
!{var isRules = frame.tab() == PageLayout.Tab.RULES;}
!{var what = isRules ? "Search jobs, settings and files" : frame.tab() == PageLayout.Tab.CREDENTIALS ? "Search jobs and users" : frame.tab() == PageLayout.Tab.REFUSED ? "Search jobs and labels" : "Search jobs, metrics and labels";}
<h1 class="unseen">${frame.tab().title()}</h1>
<form class="search" role="search" method="get" action="${frame.tab().href()}">
<label for="q" class="unseen">${what}</label>
<input id="q" name="q" type="search" value="${search}" maxlength="10000" placeholder="${what}: backup ${isRules ? "critical" : "instance=web-17"}" autocomplete="off" autocapitalize="off" spellcheck="false" aria-describedby="q-mistake" aria-invalid="${mistake.isEmpty() ? null : "true"}">
<button type="submit">Search</button>
@for(var parameter : kept.entrySet())
<input type="hidden" name="${parameter.getKey()}" value="${parameter.getValue()}">
@endfor
</form>
<p id="q-mistake" class="mistake" role="alert">${mistake}</p>
