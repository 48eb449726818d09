package dev.quorumgate.admin.cli.base;

import picocli.CommandLine.Option;

/** The flags of changes that the cluster may refuse for safety. */
public final class ForceOption {
    @Option(
            names = "--force",
            paramLabel = "CLUSTER_ID",
            defaultValue = "",
            description = "Continue even if that endangers the majority. Takes the id of the cluster.")
    private String clusterId = "";

    @Option(names = "--dry-run", description = "Show what would change, and what it means for the majority.")
    private boolean isDryRun;

    public String clusterId() {
        return clusterId;
    }

    public boolean isDryRun() {
        return isDryRun;
    }
}
