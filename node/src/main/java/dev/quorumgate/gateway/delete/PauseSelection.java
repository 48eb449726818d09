package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.Pause;
import dev.quorumgate.state.runs.Pauses;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the checks that a {@link PauseRequest} selects, and builds its command. A client that may delete only some
 * groups of a job affects only the checks that consist of those. Errors reveal only what it may scrape.
 */
final class PauseSelection {
    private static final int CHECKS_MAX = 500;
    private static final int KEY_BYTES_MAX = 1000;

    private final PauseRequest request;
    private final Client client;
    private final Permissions permissions;
    private final String job;
    private final Pauses pauses;
    private final Instant now;
    private final boolean isWholeJob;
    private final List<Command.PausedCheck> checks = new ArrayList<>();

    /** Throws {@link RequestException} if the request selects no check that the client may pause. */
    PauseSelection(PauseRequest request, Client client, StateView view, JobEvaluators evaluators, Instant now) {
        this.request = request;
        this.client = client;
        this.permissions = client.permissions(view);
        this.job = request.target().job();
        this.pauses = view.history().pauses().filterByJob(job);
        this.now = now;
        this.isWholeJob = request.target().checkId().isEmpty() && permissions.isAllowedForJob(Permission.DELETE, job);
        rejectIfDenied(permissions.checkForAnyGroup(Permission.DELETE));
        JobEvaluator visible = RetirementSelection.newEvaluator(evaluators, view, permissions);
        Optional<GroupingKey> id = request.target().resolveCheckKey(visible);
        List<String> denials = new ArrayList<>();
        evaluators.forQuery(view, Permissions.ALL, now).findGroupsByCheck(job).forEach((key, groups) -> {
            if (id.isEmpty() || groups.stream().anyMatch(group -> new CheckKey(key).matchesId(id.get(), group))) {
                select(key, groups, denials);
            }
        });
        // A pause can outlast the checks of its job.
        if (checks.isEmpty()
                && !(isWholeJob && request.isResume() && !pauses.byTarget().isEmpty())) {
            rejectIfDenied(denials.stream().findFirst());
            throw request.target().notFoundError(visible);
        }
    }

    private void select(GroupingKey key, List<GroupingKey> groups, List<String> denials) {
        List<GroupingKey> denied = groups.stream()
                .filter(group -> !isWholeJob && !permissions.isAllowed(Permission.DELETE, group))
                .toList();
        if (denied.isEmpty()) {
            checks.add(new Command.PausedCheck(key, groups.get(0)));
        } else if (groups.stream().anyMatch(group -> permissions.isAllowed(Permission.SCRAPE, group))) {
            denied.stream()
                    .filter(group -> permissions.isAllowed(Permission.SCRAPE, group))
                    .findFirst()
                    .map(group -> permissions.checkForGroup(Permission.DELETE, group))
                    .orElseGet(() -> permissions.checkForJob(Permission.DELETE, job))
                    .ifPresent(denials::add);
        }
    }

    Command.SetPauses toCommand() {
        if (request.isResume() && !isWholeJob && isActive(pauses.findForWholeJob(job))) {
            rejectIfDenied(permissions.checkForJob(Permission.DELETE, job));
            throw RequestException.invalidParameter(
                    JobTarget.CHECK, "the whole job is paused; resume it, and then pause the checks that need it");
        }
        List<Command.PausedCheck> listed = isWholeJob ? List.of() : checks;
        if (listed.size() > CHECKS_MAX) {
            rejectIfDenied(permissions.checkForJob(Permission.DELETE, job));
        }
        if (Stream.concat(Stream.of(GroupingKey.ofJob(job)), listed.stream().map(Command.PausedCheck::key))
                .anyMatch(key -> key.encoded().length > KEY_BYTES_MAX)) {
            throw RequestException.invalidParameter(
                    JobTarget.CHECK, "a job or check whose labels exceed " + KEY_BYTES_MAX + " bytes cannot be paused");
        }
        return new Command.SetPauses(
                job, listed, request.duration(), client.actor().user(), client.remoteAddress(), request.note());
    }

    PauseRequest.Result toResult() {
        if (!request.isResume()) {
            return new PauseRequest.Result(checks.size(), Optional.of(now.plus(request.duration())));
        }
        long paused = checks.stream()
                .filter(check -> isActive(pauses.findForCheck(check.key())))
                .count();
        return new PauseRequest.Result((int) paused, Optional.empty());
    }

    private boolean isActive(Optional<Pause> pause) {
        return pause.isPresent() && pause.get().isActiveAt(ChronoUnit.NANOS.between(Instant.EPOCH, now));
    }

    private void rejectIfDenied(Optional<String> denial) {
        DeletionGuards.auditAndRejectIfDenied(
                client,
                denial,
                request.isResume() ? "resume" : "pause",
                client.request().query());
    }
}
