package dev.quorumgate.storage.backup;

import dev.quorumgate.proto.backup.Header;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The origin and content of a backup.
 *
 * @param clusterId id of the cluster
 * @param node name of the node from which it was taken
 * @param position place in the history of the cluster
 * @param groups number of groups
 * @param series number of series
 * @param taken time of the backup, by the clock of that node
 * @param version version of the program that wrote it
 * @param storeFormat format of the records
 * @param members members of the cluster, {@code name=host:raft-port:admin-port}
 */
public record BackupManifest(
        String clusterId,
        String node,
        Position position,
        long groups,
        long series,
        Instant taken,
        String version,
        int storeFormat,
        List<String> members) {
    public BackupManifest {
        members = List.copyOf(members);
    }

    /**
     * A place in the history of a cluster.
     *
     * @param term term of the log entry at {@code index}
     * @param index index of the last included log entry
     * @param sequence number of commands since the cluster began
     * @param timeNanos latest time of an entry, in Unix nanoseconds
     * @param stateHash hash of everything that is stored
     */
    public record Position(long term, long index, long sequence, long timeNanos, long stateHash) {}

    public BackupManifest rewound(long timeNanos, long stateHash, Instant takenAt) {
        return new BackupManifest(
                clusterId,
                node,
                new Position(position.term, position.index, position.sequence, timeNanos, stateHash),
                groups,
                series,
                takenAt,
                version,
                storeFormat,
                members);
    }

    Header toHeader() {
        return Header.newBuilder()
                .setFormatVersion(BackupFormat.VERSION)
                .setClusterId(clusterId)
                .setNode(node)
                .setIndex(position.index())
                .setTerm(position.term())
                .setSequence(position.sequence())
                .setTimeNanos(position.timeNanos())
                .setStateHash(position.stateHash())
                .setGroups(groups)
                .setSeries(series)
                .setTakenNanos(TimeUnit.SECONDS.toNanos(taken.getEpochSecond()) + taken.getNano())
                .setVersion(version)
                .setStoreFormatVersion(storeFormat)
                .addAllMembers(members)
                .build();
    }

    static BackupManifest of(Header header) {
        return new BackupManifest(
                header.getClusterId(),
                header.getNode(),
                new Position(
                        header.getTerm(),
                        header.getIndex(),
                        header.getSequence(),
                        header.getTimeNanos(),
                        header.getStateHash()),
                header.getGroups(),
                header.getSeries(),
                Instant.ofEpochSecond(0, header.getTakenNanos()),
                header.getVersion(),
                header.getStoreFormatVersion(),
                header.getMembersList());
    }
}
