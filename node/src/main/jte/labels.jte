@import dev.quorumgate.http.pages.view.DisplayFormat
@import dev.quorumgate.http.pages.view.Links
@import dev.quorumgate.metrics.model.Label
@import java.util.List
@param List<Label> labels
@param int most
@param String search = null
@param String list = "groups"
<%-- With a search, each label is a link that adds it to that search. --%>
<span class="labels">
@for(var label : labels)
<a class="label${label.name().equals("job") ? " job" : ""}" href="${search == null ? null : Links.labelFilterUrl(list, search, label)}">${DisplayFormat.formatLabel(label.name(), most)}=<span class="value">"${DisplayFormat.formatLabel(label.value(), most)}"</span></a>
@endfor
</span>
