package dev.quorumgate.http.query;

import dev.quorumgate.http.auth.CsrfCheck;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.http.server.Route;
import dev.quorumgate.http.server.Router;
import java.util.Map;
import java.util.TreeMap;

/** The routes of {@code /api/v2}. {@code openapi.json} describes them, and a test compares the two. */
public final class ApiV2Routes {
    static final String BASE = Router.API_V2;

    /** The path of one group. It may have any number of labels, which OpenAPI cannot express. */
    static final String ONE_GROUP = "/groups/job/{job}";

    private final GroupRoutesV2 groups;
    private final JobRoutesV2 jobs;
    private final TrashRoutesV2 trash;
    private final NodeRoutesV2 node;
    private final MultiPushHandler push;
    private final CsrfCheck csrf;
    private final OpenApi openApi;

    public ApiV2Routes(
            GroupRoutesV2 groups,
            JobRoutesV2 jobs,
            TrashRoutesV2 trash,
            NodeRoutesV2 node,
            MultiPushHandler push,
            CsrfCheck csrf,
            String prefix) {
        this.groups = groups;
        this.jobs = jobs;
        this.trash = trash;
        this.node = node;
        this.push = push;
        this.csrf = csrf;
        this.openApi = new OpenApi(prefix + BASE);
    }

    /** By path below {@link #BASE}, as OpenAPI writes it. */
    public Map<String, Resource> templates() {
        Map<String, Resource> templates = new TreeMap<>();
        templates.put(
                "/groups",
                deletable(
                        new Resource.Endpoint("api/v2/groups", groups::list),
                        new Resource.Endpoint("api/v2/groups", groups::deleteMatching)));
        templates.put(
                ONE_GROUP,
                deletable(
                        new Resource.Endpoint("api/v2/group", groups::one),
                        new Resource.Endpoint("api/v2/group", groups::deleteOne)));
        templates.put("/push", postable("api/v2/push", push));
        templates.put("/jobs", Resource.readable("api/v2/jobs", jobs::jobs));
        templates.put("/refused-pushes", Resource.readable("api/v2/refused-pushes", jobs::refusedPushes));
        templates.put("/trash", Resource.readable("api/v2/trash", trash::list));
        templates.put("/trash/restore", postable("api/v2/restore", trash::restore));
        templates.put("/cluster", Resource.readable("api/v2/cluster", node::cluster));
        templates.put("/status", Resource.readable("api/v2/status", node::status));
        templates.put("/openapi.json", Resource.readable("api/v2/openapi", openApi));
        return templates;
    }

    /** By path below the prefix. */
    public Map<String, Resource> resources() {
        Map<String, Resource> resources = new TreeMap<>();
        templates().forEach((path, resource) -> {
            if (!path.equals(ONE_GROUP)) {
                resources.put(BASE + path, resource);
            }
        });
        return resources;
    }

    /** The paths of single groups. */
    public Resource.Area group() {
        Resource resource = templates().get(ONE_GROUP);
        if (resource == null) {
            throw new IllegalStateException("no resource for " + ONE_GROUP);
        }
        return new Resource.Area(GroupRoutesV2::matches, resource);
    }

    private Resource deletable(Resource.Endpoint get, Resource.Endpoint delete) {
        return new Resource("DELETE, GET, OPTIONS", Map.of("GET", get, "HEAD", get, "DELETE", csrf.check(delete)));
    }

    private Resource postable(String handler, Route route) {
        return new Resource("OPTIONS, POST", Map.of("POST", csrf.check(new Resource.Endpoint(handler, route))));
    }
}
