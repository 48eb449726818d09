package dev.quorumgate.app.lifecycle;

import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;

/** The last log lines of a start: the address to open and the commands to try. */
public final class StartupBanner {
    private final NodeConfig config;
    private final int members;
    private final String version;
    private final String base;
    private final String user;

    /**
     * The data for these lines.
     *
     * @param members of its cluster
     * @param scheme {@code http} or {@code https}
     * @param address of the HTTP port
     * @param asksForPassword whether HTTP needs a password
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

    /** The name of the node, and the number of members if there are others. */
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
