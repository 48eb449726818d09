@param String text
<pre class="reason output" tabindex="0"><samp>${text}</samp></pre>