package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A command that deletes more than one group or series only with {@code --yes} or {@code --expect}. */
abstract class DeletionCommand extends OnlineCommand {
    @Option(names = "--dry-run", description = "Show what would be deleted.", order = 1)
    boolean isDryRun;

    @Option(
            names = "--expect",
            paramLabel = "N",
            description = "Delete only if there are exactly N matches.",
            order = 2)
    Optional<Long> expectedCount = Optional.empty();

    @Option(names = "--yes", description = "Delete any number of matches.", order = 3)
    private boolean assumeYes;

    @Override
    protected final Duration maxWait() {
        return isDryRun ? timeout() : timeout().plus(BULK_TIMEOUT);
    }

    final boolean isConfirmed() {
        return !isDryRun && (assumeYes || expectedCount.isPresent());
    }

    /** Ends a command that has only listed its matches, which is a refusal unless the user asked for a dry run. */
    final ExitCode finishPreview(String refusal) {
        if (isDryRun) {
            return ExitCode.DONE;
        }
        printMessage(refusal + ", unless the count changes");
        return ExitCode.REFUSED;
    }
}
