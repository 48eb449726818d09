package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.proto.admin.PauseJobReply;
import dev.quorumgate.proto.admin.PauseJobRequest;
import picocli.CommandLine.Mixin;

/** A command that pauses or resumes a job or one of its checks. */
abstract class PauseCommand extends OnlineCommand {
    @Mixin
    private JobTargetOptions target = new JobTargetOptions();

    final PauseJobReply send(Endpoints endpoints, PauseJobRequest.Builder request) {
        target.findUsageError().ifPresent(message -> {
            throw usageError(message);
        });
        target.checkId().ifPresent(request::setCheck);
        return endpoints.stub().pauseJob(request.setJob(target.job()).build());
    }
}
