package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.proto.admin.ListJobsRequest;
import dev.quorumgate.proto.admin.StatusReply;
import io.grpc.StatusRuntimeException;

/** Lists the jobs whose alerts may only come from a label that changes from run to run. */
final class JobsCheck {
    private static final String JOBS = "jobs";

    private JobsCheck() {}

    static void run(Endpoints endpoints, StatusReply status, Findings findings) {
        if (status.getLeader().isEmpty()) {
            return;
        }
        ListJobsRequest request = ListJobsRequest.newBuilder()
                .setLimit(1)
                .setWithGroupingWarnings(true)
                .build();
        try {
            for (String warning : endpoints.stub().listJobs(request).getGroupingWarningsList()) {
                findings.addWarning(
                        JOBS,
                        "cluster",
                        warning,
                        "set run_labels in a rule or in the job's pings, or retire the checks that will not run again");
            }
        } catch (StatusRuntimeException e) {
            findings.addWarning(
                    JOBS,
                    "cluster",
                    "the jobs were not checked, because they could not be read",
                    "'quorumgate job list' shows the cause");
        }
    }
}
