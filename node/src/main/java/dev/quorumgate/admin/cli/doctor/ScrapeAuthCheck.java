package dev.quorumgate.admin.cli.doctor;

import static dev.quorumgate.admin.cli.doctor.ScrapeConfigCheck.CHECK;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.gateway.rules.InvalidRulesException;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.GetRulesRequest;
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
    static final ScrapeAuthCheck OPEN = new ScrapeAuthCheck(false, Set.of(), Rules.NONE);

    private static final String BASIC_AUTH =
            "basic_auth: {username: USER, password_file: FILE}, with a user from --web.config.file";

    /** Creates the check from the nodes' diagnostics. Also fetches the rules if they have an access section. */
    static ScrapeAuthCheck ask(Endpoints endpoints, List<DiagnoseReply> replies, Findings findings) {
        if (replies.stream().noneMatch(DiagnoseReply::hasLogins)) {
            findings.warning(
                    CHECK,
                    "file",
                    "the scrape jobs' credentials were not checked, because no node has reported its users",
                    "run 'doctor' again when a node of this version responds");
            return OPEN;
        }
        return new ScrapeAuthCheck(
                replies.stream()
                        .flatMap(reply -> reply.getCertificatesList().stream())
                        .anyMatch(certificate -> certificate.getUse().equals("clients")),
                replies.stream()
                        .flatMap(reply -> reply.getLogins().getUsersList().stream())
                        .collect(Collectors.toSet()),
                replies.stream().anyMatch(reply -> reply.getAccessUsersCount() > 0)
                        ? rules(endpoints, findings)
                        : Rules.NONE);
    }

    private static Rules rules(Endpoints endpoints, Findings findings) {
        try {
            return RulesParser.parse(endpoints
                    .stub()
                    .getRules(GetRulesRequest.getDefaultInstance())
                    .getText());
        } catch (CliException | StatusRuntimeException | InvalidRulesException e) {
            findings.warning(
                    CHECK,
                    "file",
                    "the scrape jobs' permissions were not checked, because the rules could not be read",
                    "'quorumgate rules get' shows the cause");
            return Rules.NONE;
        }
    }

    void check(ScrapeJob job, String where, Findings findings) {
        // Skip jobs that scrape pushed metrics, because they may target a load balancer with a different scheme.
        if (usesTls && !job.usesTls() && !job.takesPushed()) {
            findings.error(CHECK, where, "the nodes use TLS, and the job does not", "scheme: https");
        }
        if (!users.isEmpty()) {
            checkLogin(job, where, findings);
        } else if (!job.hasCertificate()) {
            checkPermission(job, List.of(), where, findings);
        }
    }

    private void checkLogin(ScrapeJob job, String where, Findings findings) {
        Optional<String> user = job.login().flatMap(ScrapeJob.Login::user);
        if (job.login().filter(ScrapeJob.Login::hasPassword).isEmpty()) {
            findings.error(
                    CHECK,
                    where,
                    "the nodes require basic auth, and the job has no credentials: scrapes get 401",
                    BASIC_AUTH);
        } else if (user.isPresent() && !users.contains(user.get())) {
            findings.error(CHECK, where, "no node has the user \"" + user.get() + "\": scrapes get 401", BASIC_AUTH);
        } else {
            user.ifPresent(name -> checkPermission(job, List.of(name), where, findings));
        }
    }

    private void checkPermission(ScrapeJob job, List<String> userNames, String where, Findings findings) {
        Permissions permissions = Permissions.of(rules, userNames);
        String client = userNames.isEmpty() ? "an anonymous client" : "the user \"" + userNames.get(0) + "\"";
        String advice = "add {user: '" + (userNames.isEmpty() ? "*" : userNames.get(0))
                + "', may: [scrape]} to the access section of the rules";
        if (permissions.denialForAny(Permission.SCRAPE).isPresent()) {
            findings.error(CHECK, where, client + " lacks the permission \"scrape\": scrapes get 403", advice);
        } else if (job.takesNodes() && !permissions.mayAll(Permission.SCRAPE)) {
            findings.error(
                    CHECK,
                    where,
                    client + " may scrape only some groups, so the job does not get the nodes' own metrics",
                    advice);
        }
    }
}
