package dev.quorumgate.admin.cli.doctor;

import static dev.quorumgate.admin.cli.doctor.ScrapeConfigCheck.CHECK;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.gateway.rules.InvalidRulesException;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.GetRulesRequest;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that a scrape job meets the nodes' requirements for TLS, basic auth and the scrape permission. The password
 * itself is not checked, because it is usually in a file that only Prometheus can read.
 *
 * @param users the basic auth users that are configured on any node
 */
record ScrapeAuthCheck(boolean usesTls, Set<String> users, Rules rules) {
    static final ScrapeAuthCheck UNRESTRICTED = new ScrapeAuthCheck(false, Set.of(), Rules.NONE);

    private static final String BASIC_AUTH_ADVICE =
            "basic_auth: {username: USER, password_file: FILE}, with a user from --web.config.file";

    /** Creates the check from the nodes' diagnostics. Also fetches the rules if they have an access section. */
    static ScrapeAuthCheck fromDiagnostics(Endpoints endpoints, List<DiagnoseReply> replies, Findings findings) {
        if (replies.isEmpty()) {
            findings.addWarning(
                    CHECK,
                    "file",
                    "the scrape jobs' credentials were not checked, because no node has reported its users",
                    "run 'doctor' again when a node responds");
            return UNRESTRICTED;
        }
        return new ScrapeAuthCheck(
                replies.stream()
                        .flatMap(reply -> reply.getCertificatesList().stream())
                        .anyMatch(certificate -> certificate.getUse().equals("clients")),
                replies.stream()
                        .flatMap(reply -> reply.getLogins().getUsersList().stream())
                        .collect(Collectors.toSet()),
                replies.stream().anyMatch(reply -> reply.getAccessUsersCount() > 0)
                        ? fetchRules(endpoints, findings)
                        : Rules.NONE);
    }

    private static Rules fetchRules(Endpoints endpoints, Findings findings) {
        try {
            return RulesParser.parse(endpoints
                    .stub()
                    .getRules(GetRulesRequest.getDefaultInstance())
                    .getText());
        } catch (CliException | StatusRuntimeException | InvalidRulesException e) {
            findings.addWarning(
                    CHECK,
                    "file",
                    "the scrape jobs' permissions were not checked, because the rules could not be read",
                    "'quorumgate rules get' shows the cause");
            return Rules.NONE;
        }
    }

    void checkJob(ScrapeJob job, String location, Findings findings) {
        // Skip jobs that scrape pushed metrics, because they may target a load balancer with a different scheme.
        if (usesTls && !job.usesTls() && !job.scrapesPushedMetrics()) {
            findings.addError(CHECK, location, "the nodes use TLS, and the job does not", "scheme: https");
        }
        if (!users.isEmpty()) {
            checkBasicAuth(job, location, findings);
        } else if (!job.hasCertificate()) {
            checkPermission(job, List.of(), location, findings);
        }
    }

    private void checkBasicAuth(ScrapeJob job, String location, Findings findings) {
        Optional<String> user = job.basicAuth().flatMap(ScrapeJob.BasicAuth::user);
        Permissions anonymous = Permissions.of(rules, Grant.UNAUTHENTICATED);
        if (job.basicAuth().isEmpty()
                && (job.scrapesNodeMetrics()
                        ? anonymous.isAllowedForAll(Permission.SCRAPE)
                        : anonymous.checkForAnyGroup(Permission.SCRAPE).isEmpty())) {
            return;
        }
        if (job.basicAuth().filter(ScrapeJob.BasicAuth::hasPassword).isEmpty()) {
            findings.addError(
                    CHECK,
                    location,
                    "the nodes require basic auth, and the job has no credentials: scrapes get 401",
                    BASIC_AUTH_ADVICE);
        } else if (user.isPresent() && !users.contains(user.get())) {
            findings.addError(
                    CHECK, location, "no node has the user \"" + user.get() + "\": scrapes get 401", BASIC_AUTH_ADVICE);
        } else {
            user.ifPresent(name -> checkPermission(job, List.of(name), location, findings));
        }
    }

    private void checkPermission(ScrapeJob job, List<String> userNames, String location, Findings findings) {
        Permissions permissions = Permissions.of(rules, userNames);
        String client = userNames.isEmpty() ? "an anonymous client" : "the user \"" + userNames.get(0) + "\"";
        String advice = "add {user: '" + (userNames.isEmpty() ? "*" : userNames.get(0))
                + "', may: [scrape]} to the access section of the rules";
        if (permissions.checkForAnyGroup(Permission.SCRAPE).isPresent()) {
            findings.addError(CHECK, location, client + " lacks the permission \"scrape\": scrapes get 403", advice);
        } else if (job.scrapesNodeMetrics() && !permissions.isAllowedForAll(Permission.SCRAPE)) {
            findings.addError(
                    CHECK,
                    location,
                    client + " may scrape only some groups, so the job does not get the nodes' own metrics",
                    advice);
        }
    }
}
