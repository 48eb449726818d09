package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.DurationConverter;
import dev.quorumgate.admin.cli.base.ForceOption;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.MemberProgress;
import dev.quorumgate.proto.admin.MembershipReply;
import dev.quorumgate.proto.admin.QuorumChange;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class for the commands that change cluster membership. */
abstract class MembershipCommand extends OnlineCommand {
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(10);

    @Mixin
    private ForceOption forceOption = new ForceOption();

    final ForceOption forceOption() {
        return forceOption;
    }

    final Report buildReport(String name, boolean isNoOp, QuorumChange quorum, String note) {
        return new Report()
                .addField("member", Cell.of(name))
                .addField("state", Cell.of(describeOutcome(isNoOp)))
                .addField("quorum_before", CliMessages.quorumCell(quorum.getBefore()))
                .addField("quorum_after", CliMessages.quorumCell(quorum.getAfter()))
                .addField("note", Cell.of(note));
    }

    final void printResult(String name, MembershipReply reply) {
        Report report = reply.hasQuorum()
                ? buildReport(name, reply.getNothingToDo(), reply.getQuorum(), reply.getNote())
                : new Report()
                        .addField("member", Cell.of(name))
                        .addField("state", Cell.of(describeOutcome(reply.getNothingToDo())))
                        .addField("note", Cell.of(reply.getNote()));
        printReport(report.addField("configuration_index", Cell.of(reply.getConfigurationIndex())));
    }

    private String describeOutcome(boolean isNoOp) {
        if (isNoOp) {
            return "nothing to do";
        }
        return forceOption.isDryRun() ? "would be done" : "done";
    }

    /** Base class for the commands that add a node to the cluster. The new node must be running. */
    abstract static class NewNodeCommand extends MembershipCommand {
        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "Maximum time to wait for the node to start. Default: the value of --timeout.")
        private Optional<Duration> wait = Optional.empty();

        private boolean hasChangeStarted;
        private boolean hasWarned;

        /**
         * Extends the timeout so that the new node can catch up. The leader cancels the change if the node receives no
         * data.
         */
        @Override
        protected Duration maxWait() {
            return forceOption().isDryRun() ? timeout() : nodeStartTimeout().plus(CATCH_UP_TIMEOUT);
        }

        final Duration nodeStartTimeout() {
            return wait.orElse(timeout());
        }

        /** Prints the progress of a membership change, and returns the last progress message. */
        final MemberProgress followProgress(Iterator<MemberProgress> messages) {
            MemberProgress progress = MemberProgress.getDefaultInstance();
            String lastMessage = "";
            String startCommand = "";
            while (messages.hasNext()) {
                progress = messages.next();
                hasChangeStarted |= progress.getPhase() == MemberProgress.Phase.CATCHING_UP
                        || progress.getPhase() == MemberProgress.Phase.COMMITTING;
                String message = describeProgress(progress);
                if (!message.equals(lastMessage) && !forceOption().isDryRun()) {
                    printMessage(message);
                    lastMessage = message;
                }
                if (!hasWarned && !progress.getWarning().isEmpty()) {
                    printMessage("warning: " + progress.getWarning());
                    hasWarned = true;
                }
                startCommand = progress.getStartCommand().isEmpty() ? startCommand : progress.getStartCommand();
            }
            return progress.toBuilder().setStartCommand(startCommand).build();
        }

        /** Returns whether the leader has reported that the membership change started. */
        final boolean hasChangeStarted() {
            return hasChangeStarted;
        }

        private static String describeProgress(MemberProgress progress) {
            String name = progress.getMember().getName();
            return switch (progress.getPhase()) {
                case AWAITED ->
                    progress.getStartCommand().isEmpty()
                            ? name + " is running and waiting to be added"
                            : "waiting for " + name + "; if it is not running yet, start it:\n  "
                                    + progress.getStartCommand();
                case CATCHING_UP ->
                    progress.getMemberIndex() < 0
                            ? name + " has started and is receiving the data"
                            : name + " has log index " + progress.getMemberIndex() + " of " + progress.getLeaderIndex();
                case COMMITTING -> "the change is in the Raft log";
                case DONE -> progress.getNothingToDo() ? "nothing to do" : "done";
                case PHASE_UNSPECIFIED, UNRECOGNIZED -> "";
            };
        }

        final void printResult(MemberProgress progress) {
            Report report = buildReport(
                    progress.getMember().getName(),
                    progress.getNothingToDo(),
                    progress.getQuorum(),
                    progress.getNote());
            if (forceOption().isDryRun()) {
                report.addField("start_command", Cell.of(progress.getStartCommand()));
            }
            printReport(report);
        }
    }
}
