package dev.quorumgate.app.lifecycle;

import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;

/** The banner that a node prints once it is ready, with the web UI's URL and example commands. */
public final class StartupBanner {
    private final NodeConfig config;
    private final int members;
    private final String version;
    private final String base;
    private final String user;

    /**
     * Creates the banner.
     *
     * @param members the number of cluster members
     * @param scheme {@code http} or {@code https}
     * @param address the HTTP listen address
     * @param asksForPassword true if basic auth is enabled
     */
    public StartupBanner(
            NodeConfig config,
            int members,
            String scheme,
            ListenAddress address,
            boolean asksForPassword,
            String version) {
        this.config = config;
        this.members = members;
        this.version = version;
        this.user = asksForPassword ? "-u USER " : "";
        this.base = config.web().externalUrl().orElseGet(() -> here(config.web(), scheme, address));
    }

    private static String here(NodeConfig.Web web, String scheme, ListenAddress address) {
        String host = address.isAnywhere() || address.isLoopback() ? "localhost" : address.host();
        return scheme + "://" + new ListenAddress(host, address.port()) + web.routePrefix();
    }

    /** Returns a description of the node, such as "node n1, one of 3". */
    public String node() {
        String company = members == 1 ? "a single node" : "one of " + members;
        return "node " + config.cluster().self().name() + ", " + company;
    }

    public void print() {
        System.out.printf(
                """
                Quorumgate %s is ready: %s, data in %s
                  open    %s/
                  push    echo "some_metric 3.14" | curl %s--data-binary @- %s/metrics/job/some_job
                  scrape  curl %s%s%s
                """,
                version,
                node(),
                config.storage().toAbsolutePath().normalize(),
                base,
                user,
                base,
                user,
                base,
                config.web().telemetryPath());
        System.out.flush();
    }
}
