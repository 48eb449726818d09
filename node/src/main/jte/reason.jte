@import dev.quorumgate.http.pages.view.ReasonText
@param String text
<pre class="reason">@for(var part : ReasonText.split(text))@if(part.isExcerpt())<span class="excerpt" tabindex="0">${part.text()}</span>@else${part.text()}@endif@endfor</pre>