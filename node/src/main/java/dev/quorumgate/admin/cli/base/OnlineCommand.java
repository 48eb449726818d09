package dev.quorumgate.admin.cli.base;

/** A command that calls a cluster, with one timeout for all of its calls. */
public abstract class OnlineCommand extends ClusterCommand {
    protected abstract ExitCode run(Endpoints endpoints) throws Exception;

    @Override
    protected final ExitCode run() throws Exception {
        return withEndpoints(this::run);
    }
}
