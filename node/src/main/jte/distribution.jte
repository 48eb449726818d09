@import dev.quorumgate.http.pages.view.DistributionView
@import dev.quorumgate.http.pages.view.DisplayFormat
@param DistributionView shown
<p class="moments"><span class="muted">${shown.kind()}</span> count <b class="mono">${shown.count()}</b> sum <b class="mono">${shown.sum()}</b>@if(!shown.mean().isEmpty()) mean <b class="mono">${shown.mean()}</b>@endif</p>
@if(shown.chart().isPresent())
<svg class="chart" width="${shown.chart().get().width()}" height="${shown.chart().get().height()}" viewBox="0 0 ${shown.chart().get().width()} ${shown.chart().get().height()}" role="img" aria-label="${shown.chart().get().description()}">
@for(var bar : shown.chart().get().bars())
<rect x="${bar.x()}" y="${bar.y()}" width="${bar.width()}" height="${bar.height()}"><title>${bar.title()}</title></rect>
@endfor
@if(!shown.chart().get().firstLabel().isEmpty())
<line x1="0" y1="56" x2="${shown.chart().get().width()}" y2="56"/><text x="0" y="68">${shown.chart().get().firstLabel()}</text><text x="${shown.chart().get().width()}" y="68" text-anchor="end">${shown.chart().get().lastLabel()}</text>
@endif
</svg>
@endif
@if(shown.isSummary())
@template.rows(shown = shown)
@if(shown.omittedRowCount() > 0)
<p class="muted">${DisplayFormat.formatCount(shown.omittedRowCount(), "more quantile")} are not shown.</p>
@endif
@elseif(!shown.rows().isEmpty())
<details class="buckets" data-key="buckets"><summary>${DisplayFormat.formatCount(shown.rows().size() + shown.omittedRowCount(), "bucket")}</summary>
@template.rows(shown = shown)
@if(shown.omittedRowCount() > 0)
<p class="muted">${DisplayFormat.formatCount(shown.omittedRowCount(), "more bucket")} are not shown.</p>
@endif
</details>
@endif
