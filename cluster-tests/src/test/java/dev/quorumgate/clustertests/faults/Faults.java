package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.NamedNetwork;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.history.ScrapeWatch;
import dev.quorumgate.clustertests.storage.DamagedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Injects faults into a cluster and heals them, one at a time. */
final class Faults {
    private static final int ACCEPTED = 202;
    private static final int CANNOT_START = 1;
    /**
     * The exit codes after a disk fault: the store or the Raft log cannot be written, or the node stopped as a
     * precaution.
     */
    private static final Integer[] WITHOUT_SPACE = {10, 11, 14};

    /** The time within which the healthy members must resume service without a degraded member. */
    private static final Duration NOTICED = Duration.ofSeconds(10);

    private static final Duration SLOW_SYNC = Duration.ofSeconds(2);
    private static final int DELAY_MICROS = 100_000;
    private static final int SLOW_MEGABITS = 4;
    private static final String LARGE_GROUP = "/job/large";
    private static final int LARGE_SERIES = 5000;

    enum Kind {
        KILL,
        STOP,
        PAUSE,
        CUT_OFF,
        CUT_LINK,
        SLOW_MACHINE,
        SLOW_LINK,
        LARGE_PUSHES,
        DAMAGED_LOG,
        FULL_DISK,
        FULL_DISKS_IN_AN_ELECTION,
        LOST_DISK,
        HANGING_DISK,
        SLOW_DISK,
        UNEQUAL_DISKS,
        IO_ERRORS,
        NO_DNS,
        EXCHANGED_ADDRESSES,
        FULL_HEAPS,
        LARGE_DELETION,
        LARGE_EXPIRY;

        /** Returns true if no node can accept pushes during the fault. */
        boolean stopsAllPushes() {
            return this == FULL_DISKS_IN_AN_ELECTION || this == FULL_HEAPS || this == EXCHANGED_ADDRESSES;
        }

        /** Returns true if pushes to any node may fail until {@link Faults#begin} returns. */
        boolean takesTimeToNotice() {
            return this == HANGING_DISK || this == SLOW_DISK || this == IO_ERRORS;
        }

        /** Returns true if the affected node can still accept pushes. */
        boolean leavesAMajority() {
            return EnumSet.of(CUT_LINK, UNEQUAL_DISKS, SLOW_MACHINE, SLOW_LINK, LARGE_PUSHES, LARGE_EXPIRY)
                    .contains(this);
        }
    }

    private final TestRun run;
    private final TestCluster cluster;
    private final NamespaceNetwork network;
    private final NamedNetwork names;
    private final FaultyDisks faultyDisks;
    private final Map<String, SmallDisk> disks;
    private final ScrapeWatch watch;
    private final Random random;
    private int traces;
    private Step end = () -> {};

    /** An action that injects or heals a fault. */
    interface Step {
        void take() throws Exception;
    }

    /**
     * Creates a fault injector.
     *
     * @param disks the disks of all nodes, by node name
     * @param watch the scraper to which replacement nodes are added
     */
    Faults(
            TestRun run,
            TestCluster cluster,
            NamespaceNetwork network,
            NamedNetwork names,
            FaultyDisks faultyDisks,
            Map<String, SmallDisk> disks,
            ScrapeWatch watch,
            Random random) {
        this.run = run;
        this.cluster = cluster;
        this.network = network;
        this.names = names;
        this.faultyDisks = faultyDisks;
        this.disks = Map.copyOf(disks);
        this.watch = watch;
        this.random = random;
    }

    void begin(Kind kind, ClusterNode victim) throws Exception {
        end = switch (kind) {
            case KILL -> {
                victim.kill();
                yield victim::start;
            }
            case STOP -> {
                victim.process().stop();
                yield victim::start;
            }
            case PAUSE -> {
                victim.process().pause();
                yield victim.process()::resume;
            }
            case CUT_OFF -> {
                network.isolate(victim);
                yield network::heal;
            }
            case CUT_LINK -> {
                cutLink(victim);
                yield network::heal;
            }
            case SLOW_MACHINE -> slowDown(victim);
            case SLOW_LINK -> {
                network.slowDown(victim, SLOW_MEGABITS);
                yield () -> network.speedUp(victim);
            }
            case LARGE_PUSHES -> pushMuchTo(victim);
            case DAMAGED_LOG -> damageLog(victim);
            case FULL_DISK -> fillDisk(victim);
            case FULL_DISKS_IN_AN_ELECTION -> electOnFullDisks();
            case LOST_DISK -> loseDisk(victim);
            case HANGING_DISK -> sickenDisk(victim, () -> faultyDisks.hang(victim));
            case SLOW_DISK -> sickenDisk(victim, () -> faultyDisks.slowDown(victim, SLOW_SYNC));
            case UNEQUAL_DISKS -> slowDownAllDisks(victim);
            case IO_ERRORS -> sickenDisk(victim, () -> faultyDisks.fail(victim));
            case NO_DNS -> killWithoutNames(victim);
            case EXCHANGED_ADDRESSES -> exchangeAddresses(victim);
            case FULL_HEAPS -> DataFaults.fillHeaps(cluster, victim);
            case LARGE_DELETION -> DataFaults.killDuringADeletion(cluster, victim);
            case LARGE_EXPIRY -> DataFaults.expireManyGroups(cluster, victim);
        };
    }

    /** Heals the most recently injected fault. */
    void end() throws Exception {
        end.take();
    }

    private Step sickenDisk(ClusterNode victim, Step fault) throws Exception {
        fault.take();
        Waiting.until(Instant.now().plus(NOTICED));
        return () -> {
            faultyDisks.heal(victim);
            restartUntilReady(List.of(victim));
        };
    }

    /**
     * Simulates overloaded shared storage, under which no push may fail. Heals the disks before returning, because the
     * normal number of pushes per fault would take minutes.
     */
    private Step slowDownAllDisks(ClusterNode victim) throws Exception {
        for (ClusterNode node : cluster.all()) {
            faultyDisks.slowDown(node, Duration.ofMillis(node.equals(victim) ? 1500 : 300 + random.nextInt(600)));
        }
        Waiting.until(Instant.now().plus(NOTICED));
        for (ClusterNode node : cluster.all()) {
            faultyDisks.heal(node);
        }
        return () -> {};
    }

    private Step killWithoutNames(ClusterNode victim) throws Exception {
        names.withdrawNames();
        victim.kill();
        return () -> {
            names.publishNames();
            victim.start();
        };
    }

    private Step exchangeAddresses(ClusterNode victim) throws Exception {
        Instant noticed = Instant.now().plus(NOTICED);
        names.exchangeAddresses(victim, anyOther(victim));
        names.publishNames();
        return () -> {
            Waiting.until(noticed);
            cluster.awaitAllReady();
        };
    }

    private ClusterNode anyOther(ClusterNode victim) {
        List<ClusterNode> others = cluster.except(victim);
        return others.get(random.nextInt(others.size()));
    }

    private void cutLink(ClusterNode victim) throws Exception {
        ClusterNode other = anyOther(victim);
        network.cutOneWay(victim, other);
        if (random.nextBoolean()) {
            network.cutOneWay(other, victim);
        }
    }

    /** Attaches strace to the node, which slows every system call and delays every Raft log sync. */
    private Step slowDown(ClusterNode victim) throws Exception {
        NodeProcess tracer = run.process(
                "trace-" + ++traces,
                List.of(
                        "strace",
                        "-f",
                        "-qq",
                        "-p",
                        Long.toString(victim.process().pid()),
                        "-e",
                        "trace=fdatasync",
                        "-e",
                        "inject=fdatasync:delay_enter=" + DELAY_MICROS,
                        "-o",
                        "/dev/null"));
        tracer.start();
        return tracer::stop;
    }

    /** Corrupts a Raft log entry. The node must fail to start, and must not modify its files. */
    private static Step damageLog(ClusterNode victim) throws Exception {
        victim.kill();
        Path segment = DamagedFiles.newest(victim.storage(), "log_.*");
        List<Long> entries = DamagedFiles.entries(segment);
        if (entries.isEmpty()) {
            return victim::start; // the node was killed right after creating the segment
        }
        long entry = entries.get(0);
        DamagedFiles.changeByte(segment, entry + 1);
        victim.start();
        assertThat(victim.process().awaitExit()).isEqualTo(CANNOT_START);
        return () -> {
            DamagedFiles.changeByte(segment, entry + 1);
            victim.start();
        };
    }

    /** Fills the node's disk. The node exits, unless an election first makes it wait for disk space. */
    private Step fillDisk(ClusterNode victim) throws Exception {
        SmallDisk disk = Objects.requireNonNull(disks.get(victim.name()));
        long waitsBefore = waitsForDisk(List.of(victim));
        disk.fill();
        Waiting.until(
                victim + " stops or waits", () -> !victim.isRunning() || waitsForDisk(List.of(victim)) > waitsBefore);
        return () -> {
            disk.free();
            restartUntilReady(List.of(victim));
        };
    }

    /** Keeps all disks full, and freezes the leader until another node fails to persist its term. */
    private Step electOnFullDisks() throws Exception {
        ClusterNode leader = cluster.leader();
        List<ClusterNode> others = cluster.except(leader);
        long waitsBefore = waitsForDisk(others);
        leader.process().pause(); // first, because it might exit on a full disk
        for (SmallDisk disk : disks.values()) {
            disk.keepFull();
        }
        Waiting.until(
                "an election meets a full disk",
                () -> waitsForDisk(others) > waitsBefore
                        || others.stream().anyMatch(node -> !node.isRunning())
                        || others.get(0).gateway().isLeader()
                        || others.get(1).gateway().isLeader());
        leader.process().resume();
        return () -> {
            for (SmallDisk disk : disks.values()) {
                disk.free();
            }
            restartUntilReady(cluster.all());
            cluster.cli().require("health", "--wait=30s"); // pushes are rejected until the alarms clear
        };
    }

    /** Returns how often the nodes have logged that they cannot persist a Raft term. */
    private static long waitsForDisk(List<ClusterNode> nodes) {
        return nodes.stream()
                .flatMap(node -> node.log().lines().stream())
                .filter(line -> line.contains("cannot write term"))
                .count();
    }

    /** Restarts the nodes that exited because of a full or failing disk, as a service manager would. */
    private static void restartUntilReady(List<ClusterNode> nodes) {
        Waiting.until(nodes + " are ready", () -> {
            boolean areReady = true;
            for (ClusterNode node : nodes) {
                if (!node.isRunning()) {
                    assertThat(node.process().awaitExit()).isIn((Object[]) WITHOUT_SPACE);
                    node.start();
                }
                areReady &= node.gateway().isReady();
            }
            return areReady;
        });
    }

    /** Sends large pushes back to back until the fault is healed. */
    private static Step pushMuchTo(ClusterNode victim) {
        String body = IntStream.range(0, LARGE_SERIES)
                .mapToObj(i -> "large{number=\"" + i + "\"} 1\n")
                .collect(Collectors.joining());
        AtomicBoolean ending = new AtomicBoolean();
        CompletableFuture<Void> sender = CompletableFuture.runAsync(() -> {
            while (!ending.get()) {
                try {
                    victim.gateway().push(LARGE_GROUP, body);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        });
        return () -> {
            ending.set(true);
            sender.get();
            assertThat(victim.gateway().delete(LARGE_GROUP).status()).isEqualTo(ACCEPTED);
        };
    }

    /** Kills the node. When the fault is healed, the node rejoins with an empty disk as its own replacement. */
    private Step loseDisk(ClusterNode victim) throws Exception {
        victim.kill();
        cluster.forget(victim);
        return () -> {
            Cli others = cluster.cli();
            Directories.empty(victim.storage());
            ClusterNode coming = cluster.joinAt(victim.address(), victim.storage(), victim.name());
            coming.start();
            coming.log().awaitSaying("quorumgate member replace " + victim.name());
            others.require("member", "replace", victim.name(), cluster.member(victim), "--wait=30s", "--timeout=60s");
            watch.add(coming);
        };
    }
}
