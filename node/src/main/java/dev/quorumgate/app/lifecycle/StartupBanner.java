package dev.quorumgate.app.lifecycle;

import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;

/** The banner that a node prints once it is ready, with the web UI's URL and example commands. */
public final class StartupBanner {
    private final NodeConfig config;
    private final int memberCount;
    private final String version;
    private final String baseUrl;
    private final String curlUserOption;

    /**
     * Creates the banner.
     *
     * @param memberCount the number of cluster members
     * @param scheme {@code http} or {@code https}
     * @param address the HTTP listen address
     * @param hasBasicAuth true if basic auth is enabled
     */
    public StartupBanner(
            NodeConfig config,
            int memberCount,
            String scheme,
            ListenAddress address,
            boolean hasBasicAuth,
            String version) {
        this.config = config;
        this.memberCount = memberCount;
        this.version = version;
        this.curlUserOption = hasBasicAuth ? "-u USER " : "";
        this.baseUrl = config.web().externalUrl().orElseGet(() -> buildLocalUrl(config.web(), scheme, address));
    }

    private static String buildLocalUrl(NodeConfig.Web web, String scheme, ListenAddress address) {
        String host = address.isWildcard() || address.isLoopback() ? "localhost" : address.host();
        return scheme + "://" + new ListenAddress(host, address.port()) + web.routePrefix();
    }

    /** Returns a description of the node, such as "node n1, one of 3". */
    public String describeNode() {
        String clusterSize = memberCount == 1 ? "a single node" : "one of " + memberCount;
        return "node " + config.cluster().self().name() + ", " + clusterSize;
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
                describeNode(),
                config.storage().toAbsolutePath().normalize(),
                baseUrl,
                curlUserOption,
                baseUrl,
                curlUserOption,
                baseUrl,
                config.web().telemetryPath());
        System.out.flush();
    }
}
