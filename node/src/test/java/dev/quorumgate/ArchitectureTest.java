package dev.quorumgate;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.OutputStream;
import java.io.Serializable;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The allowed dependencies between packages. A wider rule changes the architecture, so explain it. */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("dev.quorumgate");

    private static final List<String> JDK = List.of("java..", "org.jspecify..");

    /** What each package may know of ours and of others, beside itself and the JDK. */
    static Stream<Arguments> knowledge() {
        return Stream.of(
                arguments("tree", List.of()),
                arguments("model", List.of()),
                arguments("digest", List.of()),
                arguments("text", List.of()),
                // RE2J: linear time, and its own tables of Unicode, so that a pattern matches alike on every Java
                // version.
                arguments("groups", List.of("..model..", "..tree..", "..aggregate..", "com.google.re2j..")),
                // Stored values are messages of the client model.
                arguments("aggregate", List.of("..model..", "..proto.client..", "com.google.protobuf..")),
                arguments("yaml", List.of("..config..", "org.yaml.snakeyaml..")),
                arguments("audit", List.of("..model..", "..groups..", "..concurrent..", "org.slf4j..")),
                arguments(
                        "rules",
                        List.of(
                                "..model..",
                                "..tree..",
                                "..groups..",
                                "..aggregate..",
                                "..api..",
                                "..config..",
                                "dev.quorumgate.yaml..",
                                "org.slf4j..")),
                arguments("codec", List.of("..groups..", "..aggregate..", "..proto.log..", "com.google.protobuf..")),
                arguments(
                        "exposition",
                        List.of(
                                "..model..",
                                "..text..",
                                "..proto.client..",
                                "com.google.protobuf..",
                                "org.xerial.snappy..")),
                arguments(
                        "scrape",
                        List.of("..model..", "..tree..", "..groups..", "..exposition..", "com.github.luben.zstd..")),
                arguments(
                        "store",
                        List.of(
                                "..codec..",
                                "..proto.log..",
                                "..tree..",
                                "..model..",
                                "..groups..",
                                "..proto.store..",
                                "com.google.protobuf..",
                                "org.rocksdb..")),
                // A file that can be checked and read without the database and without knowing what a record means.
                arguments("backup", List.of("..digest..", "..proto.backup..", "com.google.protobuf..")),
                // Describes nodes by the messages that they send to each other and to operators.
                arguments(
                        "cluster", List.of("..model..", "..concurrent..", "..proto.admin..", "com.google.protobuf..")),
                arguments("jobs", List.of("..model..", "..tree..", "..groups..", "..cluster..")),
                arguments("concurrent", List.of("org.slf4j..")),
                arguments("rpc", List.of("..tls..", "..concurrent..", "javax.net.ssl..", "io.grpc..", "org.slf4j..")),
                // Runs the state machine, and knows Ratis's files, while no node does.
                arguments(
                        "recovery",
                        List.of(
                                "..backup..",
                                "..raft..",
                                "..store..",
                                "..groups..",
                                "..model..",
                                "..tree..",
                                "..cluster..",
                                "org.slf4j..")),
                arguments(
                        "alarms",
                        List.of(
                                "..cluster..",
                                "..concurrent..",
                                "com.sun.management..",
                                "javax.management..",
                                "org.slf4j..")),
                arguments(
                        "raft",
                        List.of(
                                "..codec..",
                                "..model..",
                                "..groups..",
                                "..tree..",
                                "..store..",
                                "..cluster..",
                                "..concurrent..",
                                "..tls..",
                                "..proto.log..",
                                // What a node answers to another one is the same message in Java and on the wire.
                                "..proto.admin..",
                                "..proto.peer..",
                                "com.google.protobuf..",
                                "com.google.errorprone.annotations..",
                                "javax.net.ssl..",
                                "org.apache.ratis..",
                                "org.slf4j..")),
                arguments(
                        "peer",
                        List.of(
                                "..raft..",
                                "..cluster..",
                                "..concurrent..",
                                "..rpc..",
                                // What a node says of itself is the same message for nodes and operators.
                                "..proto.admin..",
                                "..proto.peer..",
                                "com.google.protobuf..",
                                "io.grpc..")),
                arguments(
                        "admin",
                        List.of(
                                "..audit..",
                                "..rules..",
                                "..tls..",
                                "javax.net.ssl..",
                                "..model..",
                                "..jobs..",
                                "..tree..",
                                "..groups..",
                                "..exposition..",
                                "..scrape..",
                                "..api..",
                                "..config..",
                                "..cluster..",
                                "..peer..",
                                "..backup..",
                                "..telemetry..",
                                "..concurrent..",
                                "..rpc..",
                                "..proto.admin..",
                                "com.google.protobuf..",
                                "com.google.rpc..",
                                "io.grpc..",
                                "org.slf4j..")),
                arguments(
                        "cli",
                        List.of(
                                "..model..",
                                "..text..",
                                // An import chooses groups as the cluster would, and speaks its protobuf.
                                "..groups..",
                                "..api..",
                                "..proto.client..",
                                "..exposition..",
                                "..config..",
                                "..cluster..",
                                "..telemetry..",
                                "..backup..",
                                "..recovery..",
                                "..tls..",
                                "..rpc..",
                                "..proto.admin..",
                                "com.google.protobuf..",
                                "com.google.rpc..",
                                "io.grpc..",
                                "javax.net.ssl..",
                                "picocli..",
                                "com.github.difflib..",
                                "tools.jackson.core..",
                                "org.yaml.snakeyaml..")),
                arguments(
                        "telemetry",
                        List.of(
                                "..groups..",
                                "..model..",
                                "..cluster..",
                                "..proto.admin..",
                                "..proto.client..",
                                "com.google.protobuf..",
                                "io.prometheus..",
                                "org.HdrHistogram..")),
                arguments(
                        "api",
                        List.of(
                                "..model..",
                                "..jobs..",
                                "..tree..",
                                "..groups..",
                                "..cluster..",
                                "..exposition..",
                                "..proto.client..",
                                "com.google.protobuf..",
                                "tools.jackson.core..")),
                arguments(
                        "ui",
                        List.of(
                                "..model..",
                                "..jobs..",
                                "..groups..",
                                "..tree..",
                                "..exposition..",
                                "..api..",
                                "..cluster..",
                                "..proto.admin..",
                                "..proto.client..",
                                "com.google.protobuf..",
                                "org.commonmark..",
                                "gg.jte..")),
                arguments("config", List.of("..cluster..", "..text..")),
                // Looks at files again and again, and tells what it finds there. gRPC has a key manager for new
                // certificates.
                arguments(
                        "tls",
                        List.of(
                                "..digest..",
                                "..text..",
                                "..concurrent..",
                                "io.grpc.util..",
                                "javax.net.ssl..",
                                "javax.security.auth.x500..",
                                "javax.naming..",
                                "org.slf4j..")),
                arguments(
                        "webconfig",
                        List.of(
                                "..config..",
                                "..tls..",
                                "..concurrent..",
                                "javax.net.ssl..",
                                "dev.quorumgate.yaml..",
                                "org.slf4j..")),
                arguments("logging", List.of("..config..", "ch.qos.logback..", "org.slf4j..")),
                arguments(
                        "http",
                        List.of(
                                "..digest..",
                                "..audit..",
                                "..text..",
                                "..model..",
                                "..jobs..",
                                "..groups..",
                                "..exposition..",
                                "..scrape..",
                                "..api..",
                                "..ui..",
                                "..cluster..",
                                "..telemetry..",
                                "..config..",
                                "..concurrent..",
                                "..tls..",
                                "..webconfig..",
                                "javax.crypto..",
                                "javax.net.ssl..",
                                "at.favre.lib.crypto.bcrypt..",
                                "io.javalin..",
                                "kotlin..",
                                "jakarta.servlet..",
                                "org.eclipse.jetty..",
                                "jdk.net..",
                                "org.slf4j..")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("knowledge")
    void packagesDependOnlyOnWhatTheyNeed(String name, List<String> others) {
        String own = "dev.quorumgate." + name + "..";
        String[] allowed =
                Stream.of(List.of(own), JDK, others).flatMap(List::stream).toArray(String[]::new);

        classes()
                .that()
                .resideInAPackage(own)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(allowed)
                        .or(describe(
                                "arrays of primitives",
                                type -> type.getPackageName().isEmpty())))
                .because("imports point at the core, and a library stays in the package that adapts it")
                .check(CLASSES);
    }

    @Test
    void stateMachineCodeIsDeterministic() {
        noClasses()
                .that(resideInAnyPackage("..model..", "..groups..", "..aggregate..", "..tree.."))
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

    /** A wrapper that forgets to forward a method with an empty default compiles, and loses the call. */
    @Test
    void defaultMethodsOnlyCallOtherMethodsOfTheirInterface() {
        List<String> standIns = CLASSES.stream()
                .filter(type -> type.isInterface() && !type.getPackageName().contains(".proto"))
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.reflect().isDefault())
                .filter(method -> method.getMethodCallsFromSelf().stream()
                        .noneMatch(call -> call.getTargetOwner().equals(method.getOwner())))
                .map(JavaMethod::getFullName)
                .toList();

        assertThat(standIns).isEmpty();
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("dev.quorumgate.(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void onlyMainDependsOnTheCommandLine() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..app..", "dev.quorumgate.cli..")
                .should()
                .dependOnClassesThat(resideInAPackage("dev.quorumgate.cli.."))
                .check(CLASSES);
    }

    @Test
    void nothingDependsOnMain() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..app..")
                .should()
                .dependOnClassesThat(resideInAPackage("dev.quorumgate.app.."))
                .check(CLASSES);
    }
}
