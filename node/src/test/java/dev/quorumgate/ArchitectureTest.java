package dev.quorumgate;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Utf8;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.MultiEntryCommandRunner;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.gateway.audit.CommandAudit;
import dev.quorumgate.gateway.push.PushMonitor;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.query.SeriesQuery;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.http.NodeApi;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.ExportCommands;
import dev.quorumgate.state.command.PushCommands;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.router.JavalinDefaultRoutingApi;
import jakarta.servlet.Filter;
import jakarta.servlet.Servlet;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Enforces the allowed dependencies between packages. Relaxing a rule changes the architecture, and needs a
 * justification.
 */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("/dev/quorumgate/proto/"))
            .importPackages("dev.quorumgate");

    private static final Path SOURCES = Path.of("src/main/java/dev/quorumgate");

    /** The top-level packages, lowest first. Each depends only on the packages before it. */
    private static final List<String> PACKAGES =
            List.of("common", "metrics", "state", "storage", "cluster", "config", "gateway", "http", "admin", "app");

    private static final String[] STATE_MACHINE =
            packagePatterns("state", "metrics.model", "metrics.sum", "common.tree");

    /**
     * The state factories that any package may call, because each returns a consistent state view, a plain value, or a
     * preview of the rules.
     */
    private static final Set<String> UNRESTRICTED_FACTORIES = Set.of(
            "Pauses.filterByJob",
            "StateView.withAppliedIndex",
            "StateView.filterByPermission",
            "StateView.previewRules",
            "StateView.toLoadingPlaceholder",
            "Position.<init>",
            "Failure.<init>",
            "ActiveRules.advanceClock",
            "ActiveRules.withDocument");

    private static final int PACKAGE_FILES_MAX = 30;

    @Test
    void hasTenTopLevelPackages() throws IOException {
        try (Stream<Path> entries = Files.list(SOURCES)) {
            assertThat(entries.map(entry -> entry.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(PACKAGES);
        }
    }

    @Test
    void packagesDependOnlyOnLowerLayers() {
        for (int i = 1; i < PACKAGES.size(); i++) {
            noClasses()
                    .that(resideInAnyPackage(
                            packagePatterns(PACKAGES.subList(0, i).toArray(String[]::new))))
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(packagePatterns(PACKAGES.get(i))))
                    .check(CLASSES);
        }
    }

    /**
     * A subpackage and its parent count as separate packages. The generated templates count as part of the package of
     * their view models.
     */
    @Test
    void packagesHaveNoDependencyCycles() {
        SliceAssignment byPackage = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return CLASSES.contain(type.getName())
                        ? SliceIdentifier.of(type.getPackageName().replace("http.pages.templates", "http.pages.view"))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "our packages";
            }
        };
        slices().assignedFrom(byPackage).should().beFreeOfCycles().check(CLASSES);
    }

    /**
     * The components of a state view have public constructors and copy methods only because views are built in other
     * packages. A component changed anywhere else would not match the view's hash and indexes.
     */
    @Test
    void onlyStateMachineAndStoreBuildStateViewComponents() {
        noClasses()
                .that()
                .resideOutsideOfPackages(packagePatterns("state", "storage.rocks"))
                .should()
                .accessTargetWhere(
                        describe("builds a part of a view", access -> buildsStateViewComponent(access.getTarget())))
                .check(CLASSES);
    }

    @Test
    void onlyExecutorsDependOnDeltaPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        packagePatterns("state.apply", "state.delta", "state.entry", "state.exports", "state.restore"))
                .should()
                .dependOnClassesThat(resideInAnyPackage(packagePatterns("state.delta")))
                .check(CLASSES);
    }

    private static boolean buildsStateViewComponent(AccessTarget target) {
        JavaClass owner = target.getOwner();
        if (!Set.of("dev.quorumgate.state.view", "dev.quorumgate.state.runs", "dev.quorumgate.state.senders")
                        .contains(owner.getPackageName())
                || !(target instanceof CodeUnitAccessTarget code)) {
            return false;
        }
        boolean builds =
                code.getRawReturnType().equals(owner) || code.getName().equals(JavaConstructor.CONSTRUCTOR_NAME);
        return builds && !UNRESTRICTED_FACTORIES.contains(owner.getSimpleName() + "." + code.getName());
    }

    @Test
    void everyPackageIsSmallAndDocumented() throws IOException {
        try (Stream<Path> paths = Files.walk(SOURCES)) {
            for (Path directory : paths.filter(Files::isDirectory).skip(1).toList()) {
                assertThat(directory.resolve("package-info.java"))
                        .content()
                        .startsWith("/**")
                        .contains("@NullMarked");
                try (Stream<Path> files = Files.list(directory)) {
                    assertThat(files.filter(Files::isRegularFile).filter(file -> !file.endsWith("package-info.java")))
                            .as("files in " + directory)
                            .hasSizeLessThanOrEqualTo(PACKAGE_FILES_MAX);
                }
            }
        }
    }

    /** Jazzer locates a fuzz test's inputs by package, and silently ignores misplaced inputs. */
    @Test
    void fuzzInputsAreInSamePackageAsFuzzTest() throws IOException {
        Path resources = Path.of("src/test/resources");
        try (Stream<Path> paths = Files.walk(resources)) {
            assertThat(paths.map(path -> resources.relativize(path).toString()).filter(name -> name.endsWith("Inputs")))
                    .isNotEmpty()
                    .allSatisfy(name -> assertThat(Path.of("src/test/java", name.replaceFirst("Inputs$", ".java")))
                            .exists());
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            org.apache.ratis ; cluster.raft
            org.rocksdb      ; storage.rocks
            io.grpc          ; common.grpc common.tls cluster.peer http.otlp http.server http.webconfig admin app
            io.javalin       ; http
            jakarta.servlet  ; http
            org.eclipse.jetty; http
            tools.jackson    ; metrics.format metrics.parse.otlp http.json admin.cli app.logging
            io.opentelemetry ; metrics.parse.otlp http.otlp
            gg.jte           ; http.pages
            org.yaml         ; common.text common.yaml admin.cli
            picocli          ; admin.cli
            org.bouncycastle ; common.tls admin.cli.tls
            ch.qos.logback   ; app.logging
            io.prometheus    ; gateway.telemetry app
            """)
    void librariesAreConfinedToAdapterPackages(String library, String packages) {
        noClasses()
                .that()
                .resideOutsideOfPackages(packagePatterns(packages.split(" ")))
                .should()
                .dependOnClassesThat(resideInAPackage(library + ".."))
                .check(CLASSES);
    }

    /**
     * RE2J is allowed because it bundles its Unicode tables, so a pattern matches identically on every Java version.
     * Guava's {@link Utf8} only counts bytes.
     */
    @Test
    void stateMachineUsesNoLibraryExceptRe2jAndProtobuf() {
        classes()
                .that(resideInAnyPackage(STATE_MACHINE))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(STATE_MACHINE)
                        .or(resideInAnyPackage(packagePatterns("common.text", "proto.client")))
                        .or(resideInAnyPackage(
                                "java..", "org.jspecify..", "com.google.re2j..", "com.google.protobuf.."))
                        .or(assignableTo(Utf8.class))
                        .or(describe(
                                "arrays of primitives",
                                type -> type.getPackageName().isEmpty())))
                .check(CLASSES);
    }

    @Test
    void backupPackageDoesNotDependOnStoreOrState() {
        noClasses()
                .that(resideInAnyPackage(packagePatterns("storage.backup")))
                .should()
                .dependOnClassesThat(resideInAnyPackage(packagePatterns("storage.rocks", "storage.codec", "state")))
                .check(CLASSES);
    }

    /**
     * The health monitor must be able to read member reports while the disk hangs, and both Ratis and a logger may
     * block on the disk.
     */
    @Test
    void memberReportsDoNotDependOnLoggingOrRaft() {
        noClasses()
                .that()
                .belongToAnyOf(MemberReports.class, MemberStatus.class)
                .should()
                .dependOnClassesThat(resideInAnyPackage("org.slf4j..", "dev.quorumgate.cluster.raft..")
                        .or(assignableTo(ClusterPeers.class)))
                .check(CLASSES);
    }

    @Test
    void gatewayPackageDoesNotDependOnHttpOrGrpc() {
        noClasses()
                .that(resideInAnyPackage(packagePatterns("gateway")))
                .should()
                .dependOnClassesThat(resideInAnyPackage(packagePatterns("http", "admin"))
                        .or(resideInAnyPackage(
                                "io.javalin..", "jakarta..", "org.eclipse.jetty..", "java.net.http..", "io.grpc..")))
                .check(CLASSES);
    }

    /**
     * Only a Jetty handler, a filter or a servlet could respond without going through Javalin. The allowed handlers
     * only pass requests on, or reject headers that exceed a limit, as the HTTP/1 parser does.
     */
    @Test
    void noRouteBypassesJavalin() {
        classes()
                .that(assignableTo(Request.Handler.class)
                        .or(assignableTo(Filter.class))
                        .or(assignableTo(Servlet.class)))
                .should()
                .haveNameMatching(".*\\.(RequestNormalizer|KeepAliveLimit|PushQueueHandler|Http2HeaderLimit)")
                .check(CLASSES);
        noClasses()
                .that()
                .haveSimpleName("RequestNormalizer")
                .should()
                .callMethodWhere(target(owner(assignableTo(Response.class).or(assignableTo(Callback.class)))))
                .check(CLASSES);
        noClasses()
                .should()
                .accessField(JavalinConfig.class, "unsafe")
                .orShould()
                .accessField(Javalin.class, "unsafe")
                .check(CLASSES);
    }

    @Test
    void onlyNodeApiRegistersRoutes() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(NodeApi.class)
                .should()
                .accessField(JavalinConfig.class, "routes")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(JavalinDefaultRoutingApi.class)
                .check(CLASSES);
    }

    /** A second caller of {@code PushCommands} would duplicate the push path, with separate validation. */
    @Test
    void onlyPushServiceBuildsPushCommands() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(PushService.class, PushCommands.class, ExportCommands.class)
                .should()
                .callMethodWhere(target(owner(assignableTo(PushCommands.class))))
                .check(CLASSES);
    }

    /** An API with direct access to the log or the state machine would need separate validation and audit logging. */
    @Test
    void httpAndAdminDoNotExecuteCommandsDirectly() {
        noClasses()
                .that(resideInAnyPackage(packagePatterns("http", "admin")))
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        CommandLog.class, MultiEntryCommandRunner.class, CommandAudit.class, CommandExecutor.class)
                .check(CLASSES);
    }

    @Test
    void httpAndAdminDeleteAndRestoreOnlyViaDeletionService() {
        noClasses()
                .that(resideInAnyPackage(packagePatterns("http", "admin")))
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        Command.Delete.class,
                        Command.DeleteMatching.class,
                        Command.DeleteGroups.class,
                        Command.Wipe.class,
                        Command.Expire.class,
                        Command.ChangeSeries.class,
                        Command.Restore.class,
                        Command.RestoreSeries.class)
                .orShould()
                .callMethod(SeriesQuery.Result.class, "deleteCommand")
                .check(CLASSES);
    }

    @Test
    void refusedPushesAreRecordedOnlyViaRefusalRecorder() {
        noClasses()
                .that()
                .haveNameNotMatching(".*[.](RefusalRecorder|PushMonitor)")
                .should()
                .callMethodWhere(target(owner(assignableTo(PushMonitor.class))))
                .orShould()
                .callMethod(RefusalLog.class, "add", RefusedPush.class)
                .check(CLASSES);
    }

    @Test
    void stateMachineCodeIsDeterministic() {
        noClasses()
                .that(resideInAnyPackage(STATE_MACHINE))
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("java.io..", "java.nio.file..", "java.net..", "java.util.concurrent.locks..")
                                .and(not(assignableTo(OutputStream.class)))
                                .and(not(assignableTo(Serializable.class))))
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Clock.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Random.class)
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .because("apply() must give the same result on every replica, so it reads no clock, chance or file")
                .check(CLASSES);
    }

    /**
     * If an interface had an empty default method, a wrapper that failed to forward the method would compile, and
     * silently drop the call.
     */
    @Test
    void defaultMethodsDelegateToSameInterface() {
        List<String> stubMethods = CLASSES.stream()
                .filter(type -> type.isInterface())
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.reflect().isDefault())
                .filter(method -> method.getMethodCallsFromSelf().stream()
                        .noneMatch(call -> call.getTargetOwner().equals(method.getOwner())))
                .map(JavaMethod::getFullName)
                .toList();

        assertThat(stubMethods).isEmpty();
    }

    @Test
    void onlyAppPackageDependsOnCli() {
        noClasses()
                .that()
                .resideOutsideOfPackages(packagePatterns("app", "admin.cli"))
                .should()
                .dependOnClassesThat(resideInAnyPackage(packagePatterns("admin.cli")))
                .check(CLASSES);
    }

    private static String[] packagePatterns(String... packages) {
        return Stream.of(packages).map(name -> "dev.quorumgate." + name + "..").toArray(String[]::new);
    }
}
