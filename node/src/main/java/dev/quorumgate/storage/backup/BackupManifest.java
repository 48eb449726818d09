package dev.quorumgate.storage.backup;

import dev.quorumgate.proto.backup.Header;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The metadata in a backup file's header: where the backup came from, and what it contains.
 *
 * @param clusterId the ID of the source cluster
 * @param node the name of the source node
 * @param position the Raft log position that the backup reflects
 * @param groups the number of groups
 * @param series the number of series
 * @param takenAt when the backup was taken, by the source node's clock
 * @param version the Quorumgate version that wrote the backup
 * @param storeFormat the store format version of the records
 * @param members the cluster members, each as {@code name=host:raft-port:admin-port}
 */
public record BackupManifest(
        String clusterId,
        String node,
        Position position,
        long groups,
        long series,
        Instant takenAt,
        String version,
        int storeFormat,
        List<String> members) {
    public BackupManifest {
        members = List.copyOf(members);
    }

    /**
     * The Raft log position and state hash at which a backup was taken.
     *
     * @param term the term of the last included log entry
     * @param index the index of the last included log entry
     * @param sequence the number of commands since the cluster was created
     * @param timeNanos the latest entry timestamp, in Unix nanoseconds
     * @param stateHash the hash of all stored state
     */
    public record Position(long term, long index, long sequence, long timeNanos, long stateHash) {}

    public BackupManifest withRewoundTime(long timeNanos, long stateHash, Instant newTakenAt) {
        return new BackupManifest(
                clusterId,
                node,
                new Position(position.term, position.index, position.sequence, timeNanos, stateHash),
                groups,
                series,
                newTakenAt,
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
                .setTakenNanos(TimeUnit.SECONDS.toNanos(takenAt.getEpochSecond()) + takenAt.getNano())
                .setVersion(version)
                .setStoreFormatVersion(storeFormat)
                .addAllMembers(members)
                .build();
    }

    static BackupManifest fromHeader(Header header) {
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
