package dev.quorumgate.http.pages.view;

import dev.quorumgate.http.pages.templates.JteclusterGenerated;
import dev.quorumgate.http.pages.templates.JtefailureGenerated;
import dev.quorumgate.http.pages.templates.JtegroupGenerated;
import dev.quorumgate.http.pages.templates.JtegroupsGenerated;
import dev.quorumgate.http.pages.templates.JteinvalidGenerated;
import dev.quorumgate.http.pages.templates.JtejobGenerated;
import dev.quorumgate.http.pages.templates.JtejobsGenerated;
import dev.quorumgate.http.pages.templates.JtemanualGenerated;
import dev.quorumgate.http.pages.templates.JtenojobGenerated;
import dev.quorumgate.http.pages.templates.JterefusedGenerated;
import dev.quorumgate.http.pages.templates.JterulesGenerated;
import dev.quorumgate.http.pages.templates.JtestatusGenerated;
import dev.quorumgate.http.pages.templates.JtetrashGenerated;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.state.view.Group;
import gg.jte.html.HtmlTemplateOutput;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Renders web UI pages as UTF-8 HTML. The templates apply context-aware escaping to all values. Each page is small
 * enough to be built in memory.
 */
public final class Pages {
    private Pages() {}

    /**
     * Renders the job list, or example commands if there are no jobs.
     *
     * @param telemetryPath the path of the scrape endpoint, with its leading slash
     */
    public static byte[] jobs(PageLayout frame, JobsPage page, String telemetryPath) {
        return rendered(out -> JtejobsGenerated.render(out, null, frame, page, telemetryPath));
    }

    public static byte[] job(PageLayout frame, JobPage page) {
        return rendered(out -> JtejobGenerated.render(out, null, frame, page));
    }

    /** Renders the page for an unknown job, which explains what may have happened to the job. */
    public static byte[] noJob(PageLayout frame, String name) {
        return rendered(out -> JtenojobGenerated.render(out, null, frame, name));
    }

    /**
     * Renders the group list, or example commands if there are no groups.
     *
     * @param telemetryPath the path of the scrape endpoint, with its leading slash
     */
    public static byte[] groups(PageLayout frame, GroupsPage page, String telemetryPath) {
        return rendered(out -> JtegroupsGenerated.render(out, null, frame, page, telemetryPath));
    }

    public static byte[] group(PageLayout frame, PageData data, Group group, NameRules names) {
        GroupView opened = GroupView.of(data.groups(), group, data.judge(), names);
        return rendered(out -> JtegroupGenerated.render(out, null, frame, opened));
    }

    public static byte[] refused(PageLayout frame, RefusedPage page) {
        return rendered(out -> JterefusedGenerated.render(out, null, frame, page));
    }

    public static byte[] trash(PageLayout frame, TrashPage page) {
        return rendered(out -> JtetrashGenerated.render(out, null, frame, page));
    }

    /** Renders the error page that replaces a list whose search or parameters are invalid. */
    public static byte[] invalid(PageLayout frame, String search, String error) {
        return rendered(out -> JteinvalidGenerated.render(out, null, frame, search, error));
    }

    public static byte[] rules(PageLayout frame, RulesPage page) {
        return rendered(out -> JterulesGenerated.render(out, null, frame, page));
    }

    public static byte[] manual(PageLayout frame, ManualPage page) {
        return rendered(out -> JtemanualGenerated.render(out, null, frame, page));
    }

    public static byte[] cluster(PageLayout frame, ClusterPage page) {
        return rendered(out -> JteclusterGenerated.render(out, null, frame, page));
    }

    public static byte[] status(PageLayout frame, StatusPage page) {
        return rendered(out -> JtestatusGenerated.render(out, null, frame, page));
    }

    /** Renders an error page that explains why the requested page does not exist. */
    public static byte[] failure(PageLayout frame, String title, String text) {
        return rendered(out -> JtefailureGenerated.render(out, null, frame, title, text));
    }

    private static byte[] rendered(Consumer<HtmlTemplateOutput> template) {
        StringOutput out = new StringOutput(32 << 10);
        template.accept(new OwaspHtmlTemplateOutput(out));
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }
}
