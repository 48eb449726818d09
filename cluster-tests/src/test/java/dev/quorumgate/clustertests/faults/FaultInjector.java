package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.DnsNetwork;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.history.ScrapeMonitor;
import dev.quorumgate.clustertests.storage.FileCorruption;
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
final class FaultInjector {
    private static final int ACCEPTED = 202;
    private static final int CANNOT_START = 1;
    /**
     * The exit codes after a disk fault: the store or the Raft log cannot be written, or the node stopped as a
     * precaution.
     */
    private static final Integer[] DISK_FAULT_EXIT_CODES = {10, 11, 14};

    /** The time within which the healthy members must resume service without a degraded member. */
    private static final Duration DETECTION_TIME = Duration.ofSeconds(10);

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
        DELAYED_MESSAGES,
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
        LARGE_EXPIRY,
        PURGE_AFTER_ELECTION,
        SNAPSHOT_FOR_FORMER_LEADER;

        /** Returns true if pushes to any node may fail during the fault. */
        boolean stopsAllPushes() {
            return EnumSet.of(FULL_DISKS_IN_AN_ELECTION, FULL_HEAPS, EXCHANGED_ADDRESSES, DELAYED_MESSAGES)
                    .contains(this);
        }

        /** Returns true if pushes to any node may fail until {@link FaultInjector#inject} returns. */
        boolean hasDetectionDelay() {
            return this == HANGING_DISK || this == SLOW_DISK || this == IO_ERRORS;
        }

        /** Returns true if the affected node can still accept pushes. */
        boolean canVictimAcceptPushes() {
            return EnumSet.of(
                            CUT_LINK,
                            UNEQUAL_DISKS,
                            SLOW_MACHINE,
                            SLOW_LINK,
                            LARGE_PUSHES,
                            LARGE_EXPIRY,
                            PURGE_AFTER_ELECTION)
                    .contains(this);
        }
    }

    private final TestRun run;
    private final TestCluster cluster;
    private final NamespaceNetwork network;
    private final DnsNetwork names;
    private final FaultyDisks faultyDisks;
    private final Map<String, SmallDisk> disks;
    private final ScrapeMonitor scrapeMonitor;
    private final Random random;
    private int traces;
    private Action healAction = () -> {};

    /** An action that injects or heals a fault. */
    interface Action {
        void run() throws Exception;
    }

    /**
     * Creates a fault injector.
     *
     * @param disks the disks of all nodes, by node name
     * @param scrapeMonitor the scraper to which replacement nodes are added
     */
    FaultInjector(
            TestRun run,
            TestCluster cluster,
            NamespaceNetwork network,
            DnsNetwork names,
            FaultyDisks faultyDisks,
            Map<String, SmallDisk> disks,
            ScrapeMonitor scrapeMonitor,
            Random random) {
        this.run = run;
        this.cluster = cluster;
        this.network = network;
        this.names = names;
        this.faultyDisks = faultyDisks;
        this.disks = Map.copyOf(disks);
        this.scrapeMonitor = scrapeMonitor;
        this.random = random;
    }

    void inject(Kind kind, ClusterNode victim) throws Exception {
        healAction = switch (kind) {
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
                network.limitBandwidth(victim, SLOW_MEGABITS);
                yield () -> network.removeBandwidthLimit(victim);
            }
            case DELAYED_MESSAGES -> {
                MessageDelays.run(network, random.nextLong());
                yield () -> cluster.cli().runChecked("health", "--wait=60s");
            }
            case LARGE_PUSHES -> floodWithLargePushes(victim);
            case DAMAGED_LOG -> corruptLog(victim);
            case FULL_DISK -> fillDisk(victim);
            case FULL_DISKS_IN_AN_ELECTION -> electOnFullDisks();
            case LOST_DISK -> loseDisk(victim);
            case HANGING_DISK -> injectDiskFault(victim, () -> faultyDisks.hang(victim));
            case SLOW_DISK -> injectDiskFault(victim, () -> faultyDisks.slowDown(victim, SLOW_SYNC));
            case UNEQUAL_DISKS -> slowDownAllDisks(victim);
            case IO_ERRORS -> injectDiskFault(victim, () -> faultyDisks.fail(victim));
            case NO_DNS -> killDuringDnsOutage(victim);
            case EXCHANGED_ADDRESSES -> exchangeAddresses(victim);
            case FULL_HEAPS -> DataFaults.fillHeaps(cluster, victim);
            case LARGE_DELETION -> DataFaults.killDuringDeletion(cluster, victim);
            case LARGE_EXPIRY -> DataFaults.expireManyGroups(cluster, victim);
            case PURGE_AFTER_ELECTION -> SnapshotFaults.purgeAfterElection(cluster);
            case SNAPSHOT_FOR_FORMER_LEADER -> SnapshotFaults.sendSnapshotToFormerLeader(run, cluster);
        };
    }

    /** Heals the most recently injected fault. */
    void heal() throws Exception {
        healAction.run();
    }

    private Action injectDiskFault(ClusterNode victim, Action fault) throws Exception {
        fault.run();
        Await.until(Instant.now().plus(DETECTION_TIME));
        return () -> {
            faultyDisks.heal(victim);
            restartUntilReady(List.of(victim));
        };
    }

    /**
     * Simulates overloaded shared storage, under which no push may fail. Heals the disks before returning, because the
     * normal number of pushes per fault would take minutes.
     */
    private Action slowDownAllDisks(ClusterNode victim) throws Exception {
        for (ClusterNode node : cluster.allNodes()) {
            faultyDisks.slowDown(node, Duration.ofMillis(node.equals(victim) ? 1500 : 300 + random.nextInt(600)));
        }
        Await.until(Instant.now().plus(DETECTION_TIME));
        for (ClusterNode node : cluster.allNodes()) {
            faultyDisks.heal(node);
        }
        return () -> {};
    }

    private Action killDuringDnsOutage(ClusterNode victim) throws Exception {
        names.withdrawNames();
        victim.kill();
        return () -> {
            names.publishNames();
            victim.start();
        };
    }

    private Action exchangeAddresses(ClusterNode victim) throws Exception {
        Instant detectedBy = Instant.now().plus(DETECTION_TIME);
        names.exchangeAddresses(victim, pickOtherNode(victim));
        names.publishNames();
        return () -> {
            Await.until(detectedBy);
            cluster.awaitAllReady();
        };
    }

    private ClusterNode pickOtherNode(ClusterNode victim) {
        List<ClusterNode> others = cluster.nodesExcept(victim);
        return others.get(random.nextInt(others.size()));
    }

    private void cutLink(ClusterNode victim) throws Exception {
        ClusterNode other = pickOtherNode(victim);
        network.cutOneWay(victim, other);
        if (random.nextBoolean()) {
            network.cutOneWay(other, victim);
        }
    }

    /** Attaches strace to the node, which slows every system call and delays every Raft log sync. */
    private Action slowDown(ClusterNode victim) throws Exception {
        NodeProcess tracer = run.newProcess(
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
    private static Action corruptLog(ClusterNode victim) throws Exception {
        victim.kill();
        Path segment = FileCorruption.findNewestFile(victim.storage(), "log_.*");
        List<Long> entries = FileCorruption.findEntryOffsets(segment);
        if (entries.isEmpty()) {
            return victim::start; // the node was killed right after creating the segment
        }
        long entry = entries.get(0);
        FileCorruption.invertByte(segment, entry + 1);
        victim.start();
        assertThat(victim.process().awaitExit()).isEqualTo(CANNOT_START);
        return () -> {
            FileCorruption.invertByte(segment, entry + 1);
            victim.start();
        };
    }

    /** Fills the node's disk. The node exits, unless an election first makes it wait for disk space. */
    private Action fillDisk(ClusterNode victim) throws Exception {
        SmallDisk disk = Objects.requireNonNull(disks.get(victim.name()));
        long waitsBefore = countTermWriteFailures(List.of(victim));
        disk.fill();
        Await.until(
                victim + " stops or waits",
                () -> !victim.isRunning() || countTermWriteFailures(List.of(victim)) > waitsBefore);
        return () -> {
            disk.free();
            restartUntilReady(List.of(victim));
        };
    }

    /** Keeps all disks full, and freezes the leader until another node fails to persist its term. */
    private Action electOnFullDisks() throws Exception {
        ClusterNode leader = cluster.leader();
        List<ClusterNode> others = cluster.nodesExcept(leader);
        long waitsBefore = countTermWriteFailures(others);
        leader.process().pause(); // first, because it might exit on a full disk
        for (SmallDisk disk : disks.values()) {
            disk.keepFull();
        }
        Await.until(
                "an election meets a full disk",
                () -> countTermWriteFailures(others) > waitsBefore
                        || others.stream().anyMatch(node -> !node.isRunning())
                        || others.get(0).gateway().isLeader()
                        || others.get(1).gateway().isLeader());
        leader.process().resume();
        return () -> {
            for (SmallDisk disk : disks.values()) {
                disk.free();
            }
            restartUntilReady(cluster.allNodes());
            cluster.cli().runChecked("health", "--wait=30s"); // pushes are rejected until the alarms clear
        };
    }

    /** Returns how often the nodes have logged that they cannot persist a Raft term. */
    private static long countTermWriteFailures(List<ClusterNode> nodes) {
        return nodes.stream()
                .flatMap(node -> node.log().lines().stream())
                .filter(line -> line.contains("cannot write term"))
                .count();
    }

    /** Restarts the nodes that exited because of a full or failing disk, as a service manager would. */
    private static void restartUntilReady(List<ClusterNode> nodes) {
        Await.until(nodes + " are ready", () -> {
            boolean areReady = true;
            for (ClusterNode node : nodes) {
                if (!node.isRunning()) {
                    assertThat(node.process().awaitExit()).isIn((Object[]) DISK_FAULT_EXIT_CODES);
                    node.start();
                }
                areReady &= node.gateway().isReady();
            }
            return areReady;
        });
    }

    /** Sends large pushes back to back until the fault is healed. */
    private static Action floodWithLargePushes(ClusterNode victim) {
        String body = IntStream.range(0, LARGE_SERIES)
                .mapToObj(i -> "large{number=\"" + i + "\"} 1\n")
                .collect(Collectors.joining());
        AtomicBoolean stopped = new AtomicBoolean();
        CompletableFuture<Void> sender = CompletableFuture.runAsync(() -> {
            while (!stopped.get()) {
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
            stopped.set(true);
            sender.get();
            assertThat(victim.gateway().delete(LARGE_GROUP).status()).isEqualTo(ACCEPTED);
        };
    }

    /** Kills the node. When the fault is healed, the node rejoins with an empty disk as its own replacement. */
    private Action loseDisk(ClusterNode victim) throws Exception {
        victim.kill();
        cluster.unregister(victim);
        return () -> {
            Cli cli = cluster.cli();
            Directories.deleteContents(victim.storage());
            ClusterNode replacement = cluster.addJoiningNodeAt(victim.address(), victim.storage(), victim.name());
            replacement.start();
            replacement.log().awaitMessage("quorumgate member replace " + victim.name());
            cli.runChecked(
                    "member", "replace", victim.name(), cluster.memberSpec(victim), "--wait=30s", "--timeout=60s");
            scrapeMonitor.add(replacement);
        };
    }
}
