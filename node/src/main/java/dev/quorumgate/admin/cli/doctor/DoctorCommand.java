package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ClusterIdCheck;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.base.ServerErrors;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.proto.admin.AdminServiceGrpc.AdminServiceBlockingStub;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.DiagnoseRequest;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code doctor}: diagnoses problems in the cluster and its environment. */
@Command(
        name = "doctor",
        description = {
            "Diagnose problems in the cluster's environment, from clocks to the scrape configuration.",
            "Checks clocks, addresses, ports, disks, file limits, certificates, users, and the configuration of the "
                    + "Prometheus that"
                    + " scrapes the cluster. Changes nothing."
        })
public final class DoctorCommand extends OnlineCommand {
    private static final Duration CONNECT_TIMEOUT_MAX = Duration.ofSeconds(1);

    @Option(names = "--node", paramLabel = "NAME", description = "Check only this member.")
    private @Nullable String node;

    @Option(
            names = "--http",
            paramLabel = "URL",
            split = ",",
            description =
                    "Check that these nodes or load balancers are ready, have unexpired certificates, and route only to this cluster: http://HOST:9091.")
    private List<String> urls = List.of();

    @Option(
            names = "--http-ca-file",
            paramLabel = "FILE",
            description = "CA certificates (PEM) for --http. Default: the system trust store.")
    private @Nullable Path httpCaCerts;

    @Option(
            names = "--scrape-config",
            paramLabel = "FILE",
            description = "Configuration file of the Prometheus that scrapes the cluster.")
    private @Nullable Path scrapeConfig;

    @Option(
            names = "--scrape-job",
            paramLabel = "NAME",
            split = ",",
            description = "Scrape jobs to check. Default: the jobs that seem to scrape the cluster.")
    private List<String> scrapeJobs = List.of();

    @Option(names = "--all", description = "Also show the checks that have passed. JSON and YAML always include them.")
    private boolean showsAll;

    @Override
    protected ExitCode run(Endpoints endpoints) throws Exception {
        try (ClusterIdCheck clusterIds = endpoints.takeOverClusterIdCheck()) {
            return diagnose(endpoints, clusterIds);
        }
    }

    private ExitCode diagnose(Endpoints endpoints, ClusterIdCheck clusterIds) throws Exception {
        Findings findings = new Findings();
        EndpointCheck endpointCheck =
                new EndpointCheck(endpoints.addresses(), endpoints.remainingTimeAtMost(CONNECT_TIMEOUT_MAX));
        endpoints.moveToFront(endpointCheck.reachableEndpoints());
        Optional<StatusReply> status = Optional.empty();
        Optional<RuntimeException> failure = Optional.empty();
        try {
            status = Optional.of(endpoints.stub().status(StatusRequest.getDefaultInstance()));
        } catch (CliException | StatusRuntimeException e) {
            failure = Optional.of(e); // rethrown after the findings are printed
            if (e instanceof StatusRuntimeException rejection) {
                findings.addError(
                        "endpoints",
                        endpoints.selectedAddress(),
                        "the cluster was not checked",
                        String.valueOf(ServerErrors.toCliException(rejection).getMessage()));
            }
        }
        UnreachableMemberFindings unreachable =
                new UnreachableMemberFindings(status.orElse(StatusReply.getDefaultInstance()));
        endpointCheck.addFindings(unreachable, findings);
        List<DiagnoseReply> replies = List.of();
        try {
            replies = status.map(reply -> checkClusterAndNodes(endpoints, reply, unreachable, findings))
                    .orElse(List.of());
        } catch (CliException e) {
            failure = Optional.of(e);
        }
        clusterIds
                .findMismatch(endpoints.selectedAddress())
                .ifPresent(mismatch -> findings.addError("endpoints", "--endpoints", mismatch, ClusterIdCheck.ADVICE));
        List<X509Certificate> caCerts =
                httpCaCerts == null ? List.of() : readCertificates("--http-ca-file", httpCaCerts);
        HttpCheck http =
                new HttpCheck(caCerts, status.map(StatusReply::getClusterId).orElse(""), unreachable, findings);
        for (String url : urls) {
            http.run(url, endpoints.remainingTime().dividedBy(urls.size()));
        }
        unreachable.addFindings(findings);
        if (scrapeConfig != null) {
            String text = readTextFile("--scrape-config", scrapeConfig);
            ScrapeConfigCheck.run(
                    text,
                    buildScrapedCluster(status),
                    ScrapeAuthCheck.fromDiagnostics(endpoints, replies, findings),
                    findings);
        }
        printReport(showsAll || format() != OutputFormat.TABLE ? findings.toFullReport() : findings.toProblemReport());
        if (failure.isPresent()) {
            throw failure.get();
        }
        return findings.hasError() ? ExitCode.FAILED : ExitCode.DONE;
    }

    private List<DiagnoseReply> checkClusterAndNodes(
            Endpoints endpoints, StatusReply status, UnreachableMemberFindings unreachable, Findings findings) {
        ClusterCheck.run(status, unreachable, findings);
        boolean hasCluster = ClusterIdCheck.hasCluster(status);
        List<String> names = status.getMembersList().stream()
                .map(StatusReply.Row::getReport)
                .filter(report -> !hasCluster || (report.getRole() != Role.SILENT && report.getRole() != Role.WAITING))
                .map(report -> report.getMember().getName())
                .filter(name -> node == null || node.equals(name))
                .toList();
        if (names.isEmpty() && node != null) {
            throw new CliException(ExitCode.NOT_FOUND, "no member '" + node + "' responds");
        }
        // Query the members in parallel, so that an unresponsive node does not delay the others.
        Map<String, CompletableFuture<DiagnoseReply>> pendingReplies = new LinkedHashMap<>();
        for (String name : names) {
            DiagnoseRequest request =
                    DiagnoseRequest.newBuilder().setName(hasCluster ? name : "").build();
            AdminServiceBlockingStub stub = endpoints.stub();
            pendingReplies.put(name, CompletableFuture.supplyAsync(() -> stub.diagnose(request)));
        }
        List<DiagnoseReply> replies = new ArrayList<>();
        pendingReplies.forEach((name, reply) -> {
            try {
                NodeCheck.run(reply.join(), Instant.now(), unreachable, findings);
                replies.add(reply.join());
            } catch (CompletionException e) {
                findings.addDiagnosticsFailure(
                        name, String.valueOf(Status.fromThrowable(e).getDescription()));
            }
        });
        BackupCheck.run(replies, findings);
        AccessCheck.run(replies, findings);
        if (node == null) {
            JobsCheck.run(endpoints, status, findings);
        }
        return replies;
    }

    private ScrapeConfigCheck.ScrapedCluster buildScrapedCluster(Optional<StatusReply> status) {
        Set<String> hosts = status.map(StatusReply::getMembersList).orElse(List.of()).stream()
                .map(row -> row.getReport().getMember().getRaftAddress())
                .map(HostPorts::hostOf)
                .collect(Collectors.toSet());
        int size = status.map(StatusReply::getMembersCount).orElse(1);
        return new ScrapeConfigCheck.ScrapedCluster(hosts, size, scrapeJobs);
    }
}
