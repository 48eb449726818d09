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
    private static final Duration CATCHING_UP = Duration.ofMinutes(10);

    @Mixin
    private ForceOption force = new ForceOption();

    final ForceOption force() {
        return force;
    }

    final Report report(String name, boolean isNothingToDo, QuorumChange quorum, String note) {
        return new Report()
                .fact("member", Cell.of(name))
                .fact("state", Cell.of(state(isNothingToDo)))
                .fact("quorum_before", CliMessages.quorum(quorum.getBefore()))
                .fact("quorum_after", CliMessages.quorum(quorum.getAfter()))
                .fact("note", Cell.of(note));
    }

    final void show(String name, MembershipReply reply) {
        Report report = reply.hasQuorum()
                ? report(name, reply.getNothingToDo(), reply.getQuorum(), reply.getNote())
                : new Report()
                        .fact("member", Cell.of(name))
                        .fact("state", Cell.of(state(reply.getNothingToDo())))
                        .fact("note", Cell.of(reply.getNote()));
        show(report.fact("configuration_index", Cell.of(reply.getConfigurationIndex())));
    }

    private String state(boolean isNothingToDo) {
        if (isNothingToDo) {
            return "nothing to do";
        }
        return force.isDryRun() ? "would be done" : "done";
    }

    /** Base class for the commands that add a node to the cluster. The new node must be running. */
    abstract static class OfNewNode extends MembershipCommand {
        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "Maximum time to wait for the node to start. Default: the value of --timeout.")
        private Optional<Duration> wait = Optional.empty();

        private boolean hasBegun;
        private boolean hasWarned;

        /**
         * Extends the timeout so that the new node can catch up. The leader cancels the change if the node receives no
         * data.
         */
        @Override
        protected Duration maxWait() {
            return force().isDryRun() ? timeout() : waitForNode().plus(CATCHING_UP);
        }

        final Duration waitForNode() {
            return wait.orElse(timeout());
        }

        /** Prints the progress of a membership change, and returns the last progress message. */
        final MemberProgress follow(Iterator<MemberProgress> messages) {
            MemberProgress last = MemberProgress.getDefaultInstance();
            String printed = "";
            String startCommand = "";
            while (messages.hasNext()) {
                last = messages.next();
                hasBegun |= last.getPhase() == MemberProgress.Phase.CATCHING_UP
                        || last.getPhase() == MemberProgress.Phase.COMMITTING;
                String text = describe(last);
                if (!text.equals(printed) && !force().isDryRun()) {
                    say(text);
                    printed = text;
                }
                if (!hasWarned && !last.getWarning().isEmpty()) {
                    say("warning: " + last.getWarning());
                    hasWarned = true;
                }
                startCommand = last.getStartCommand().isEmpty() ? startCommand : last.getStartCommand();
            }
            return last.toBuilder().setStartCommand(startCommand).build();
        }

        /** Returns whether the leader has reported that the membership change started. */
        final boolean hasBegun() {
            return hasBegun;
        }

        private static String describe(MemberProgress progress) {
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

        final void show(MemberProgress last) {
            Report report = report(last.getMember().getName(), last.getNothingToDo(), last.getQuorum(), last.getNote());
            if (force().isDryRun()) {
                report.fact("start_command", Cell.of(last.getStartCommand()));
            }
            show(report);
        }
    }
}
