package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.OutdatedLogin;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.query.SeriesFocus;
import dev.quorumgate.http.pages.manual.ManualPage;
import dev.quorumgate.http.pages.templates.JteclusterGenerated;
import dev.quorumgate.http.pages.templates.JtefailureGenerated;
import dev.quorumgate.http.pages.templates.JtegroupGenerated;
import dev.quorumgate.http.pages.templates.JtegroupsGenerated;
import dev.quorumgate.http.pages.templates.JteinvalidGenerated;
import dev.quorumgate.http.pages.templates.JtejobGenerated;
import dev.quorumgate.http.pages.templates.JtejobsGenerated;
import dev.quorumgate.http.pages.templates.JteloginsGenerated;
import dev.quorumgate.http.pages.templates.JtemanualGenerated;
import dev.quorumgate.http.pages.templates.JtenojobGenerated;
import dev.quorumgate.http.pages.templates.JterefusedGenerated;
import dev.quorumgate.http.pages.templates.JterulesGenerated;
import dev.quorumgate.http.pages.templates.JtestatusGenerated;
import dev.quorumgate.http.pages.templates.JtetrashGenerated;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import gg.jte.html.HtmlTemplateOutput;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Renders web UI pages as UTF-8 HTML. The templates apply context-aware escaping to all values. Each page is small
 * enough to be built in memory.
 */
public final class PageRenderer {
    private PageRenderer() {}

    /**
     * Renders the job list, or example commands if there are no jobs.
     *
     * @param telemetryPath the path of the scrape endpoint, with its leading slash
     */
    public static byte[] renderJobs(PageLayout layout, JobsPage page, String telemetryPath) {
        return renderToBytes(out -> JtejobsGenerated.render(out, null, layout, page, telemetryPath));
    }

    public static byte[] renderJob(PageLayout layout, JobPage page) {
        return renderToBytes(out -> JtejobGenerated.render(out, null, layout, page));
    }

    /** Renders the page for an unknown job, which explains what may have happened to the job. */
    public static byte[] renderJobNotFound(PageLayout layout, String name, Optional<RefusedPush> rejection) {
        return renderToBytes(out -> JtenojobGenerated.render(out, null, layout, name, rejection));
    }

    /**
     * Renders the group list, or example commands if there are no groups.
     *
     * @param telemetryPath the path of the scrape endpoint, with its leading slash
     */
    public static byte[] renderGroups(PageLayout layout, GroupsPage page, String telemetryPath) {
        return renderToBytes(out -> JtegroupsGenerated.render(out, null, layout, page, telemetryPath));
    }

    public static byte[] renderGroup(
            PageLayout layout, PageData data, Group group, SeriesFocus focus, NameRules nameRules) {
        GroupView groupView = GroupView.of(data.stateView(), group, data.evaluator(), focus, nameRules);
        return renderToBytes(out -> JtegroupGenerated.render(out, null, layout, groupView));
    }

    public static byte[] renderRefusedPushes(PageLayout layout, RefusedPushesPage page) {
        return renderToBytes(out -> JterefusedGenerated.render(out, null, layout, page));
    }

    /** Renders a page of the jobs that still use no password or an old one. */
    public static byte[] renderCredentials(
            PageLayout layout,
            StateView view,
            String search,
            List<OutdatedLogin> logins,
            long offset,
            List<String> unreachableMembers) {
        Paging paging = new Paging(offset, logins.size());
        return renderToBytes(out -> JteloginsGenerated.render(
                out,
                null,
                layout,
                search,
                paging.slice(logins),
                login -> login.hasRunSince(view),
                paging,
                unreachableMembers));
    }

    public static byte[] renderTrash(PageLayout layout, TrashPage page) {
        return renderToBytes(out -> JtetrashGenerated.render(out, null, layout, page));
    }

    /** Renders the error page that replaces a list whose search or parameters are invalid. */
    public static byte[] renderInvalidQuery(PageLayout layout, String search, String error) {
        return renderToBytes(out -> JteinvalidGenerated.render(out, null, layout, search, error));
    }

    public static byte[] renderRules(PageLayout layout, RulesPage page) {
        return renderToBytes(out -> JterulesGenerated.render(out, null, layout, page));
    }

    public static byte[] renderManual(PageLayout layout, ManualPage page) {
        return renderToBytes(out -> JtemanualGenerated.render(out, null, layout, page));
    }

    public static byte[] renderCluster(PageLayout layout, ClusterPage page) {
        return renderToBytes(out -> JteclusterGenerated.render(out, null, layout, page));
    }

    public static byte[] renderStatus(PageLayout layout, StatusPage page) {
        return renderToBytes(out -> JtestatusGenerated.render(out, null, layout, page));
    }

    /** Renders an error page that explains why the requested page does not exist. */
    public static byte[] renderNotFound(PageLayout layout, String title, String message) {
        return renderToBytes(out -> JtefailureGenerated.render(out, null, layout, title, message));
    }

    private static byte[] renderToBytes(Consumer<HtmlTemplateOutput> template) {
        StringOutput out = new StringOutput(32 << 10);
        template.accept(new OwaspHtmlTemplateOutput(out));
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }
}
