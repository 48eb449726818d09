package dev.quorumgate.admin.cli.base;

import picocli.CommandLine.Option;

/** The {@code --force} and {@code --dry-run} flags, for commands whose changes may be rejected as unsafe. */
public final class ForceOption {
    @Option(
            names = "--force",
            paramLabel = "CLUSTER_ID",
            defaultValue = "",
            description = "Continue even at the risk of losing quorum. The value is the cluster id.")
    private String clusterId = "";

    @Option(names = "--dry-run", description = "Show what would change, and how it would affect the quorum.")
    private boolean isDryRun;

    public String clusterId() {
        return clusterId;
    }

    public boolean isDryRun() {
        return isDryRun;
    }
}
