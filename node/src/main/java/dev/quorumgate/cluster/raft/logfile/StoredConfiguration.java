package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RejoinInstructions;
import dev.quorumgate.cluster.raft.workaround.ConfigurationCopy;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and repairs the last applied Raft configuration in a stopped node's data directory: the Ratis file
 * {@code raft-meta.conf}, and its {@link ConfigurationCopy}. If Ratis 3.3.0 cannot read its file, it silently reverts
 * to the initial members. A node that bootstrapped alone would then lead a second cluster.
 */
public final class StoredConfiguration {
    public static final String FILE_NAME = "raft-meta.conf";

    private static final Logger logger = LoggerFactory.getLogger(StoredConfiguration.class);

    private static final Comparator<LogEntryProto> BY_INDEX = Comparator.comparingLong(LogEntryProto::getIndex);

    private StoredConfiguration() {}

    /** Returns the membership stored in a data directory, or empty if no intact configuration file exists. */
    public static Optional<ClusterConfiguration> read(Path storage, String clusterId) throws IOException {
        return clusterId.isEmpty() ? Optional.empty() : read(DataLayout.raftGroupDirectory(storage, clusterId));
    }

    /** Returns the membership stored in a Raft group directory, or empty if no intact configuration file exists. */
    static Optional<ClusterConfiguration> read(Path groupDirectory) throws IOException {
        Path logDirectory = DataLayout.logDirectory(groupDirectory);
        return newerEntry(
                        readEntry(logDirectory.resolve(FILE_NAME)),
                        readEntry(logDirectory.resolve(ConfigurationCopy.FILE_NAME)))
                .map(OfflineRaftStorage::toConfiguration);
    }

    /**
     * Brings {@code raft-meta.conf} and its copy up to date before Ratis starts. The log must be intact.
     *
     * @throws IOException if the membership is lost; the message gives the remedy
     */
    public static void restore(Path storage, String clusterId, Member self) throws IOException {
        Path logDirectory = DataLayout.logDirectory(DataLayout.raftGroupDirectory(storage, clusterId));
        Path file = logDirectory.resolve(FILE_NAME);
        Path copyFile = logDirectory.resolve(ConfigurationCopy.FILE_NAME);
        OfflineRaftStorage raft = OfflineRaftStorage.of(storage, clusterId);
        Optional<LogEntryProto> original = readEntry(file);
        Optional<LogEntryProto> copy = readEntry(copyFile);
        Optional<LogEntryProto> newest = newerEntry(original, copy);
        if (original.isEmpty() || copy.isEmpty()) { // earlier versions neither create nor update the copy
            newest = newerEntry(newest, raft.lastAppliedConfigurationInLog());
        }
        if (newest.isEmpty()) {
            if (!raft.snapshots().isEmpty()) {
                throw membershipLostException(storage, file, self);
            }
            Files.deleteIfExists(file); // without a snapshot, the log is complete
            return;
        }
        if (!newest.equals(original)) {
            DurableFile.replace(file, newest.get().toByteArray());
            logger.warn(
                    "file '{}' was empty, damaged or outdated, possibly because the disk was full; rewrote it with the members of log entry {}",
                    file,
                    newest.get().getIndex());
        }
        if (!newest.map(LogEntryProto::getConfigurationEntry).equals(copy.map(LogEntryProto::getConfigurationEntry))) {
            DurableFile.replace(copyFile, newest.get().toByteArray());
        }
    }

    /** Deletes {@code raft-meta.conf} and its copy. */
    public static void delete(Path groupDirectory) throws IOException {
        Files.deleteIfExists(DataLayout.logDirectory(groupDirectory).resolve(ConfigurationCopy.FILE_NAME));
        Files.deleteIfExists(DataLayout.logDirectory(groupDirectory).resolve(FILE_NAME));
    }

    private static Optional<LogEntryProto> newerEntry(Optional<LogEntryProto> first, Optional<LogEntryProto> second) {
        return Stream.concat(first.stream(), second.stream()).max(BY_INDEX);
    }

    /** Returns the configuration entry in a file, or empty if the file is missing, empty or corrupt. */
    private static Optional<LogEntryProto> readEntry(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
            return OfflineRaftStorage.toConfiguration(entry).allMembers().isEmpty()
                    ? Optional.empty()
                    : Optional.of(entry);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static IOException membershipLostException(Path storage, Path file, Member self) {
        return new IOException("file '" + file
                + "' with the members of the cluster is missing, empty or damaged, and the log does not have them any more. If the other members have a leader, copy that file from the leader, or replace this member: "
                + RejoinInstructions.format(self.name())
                + ". If there are no other members, or none of them starts, start a new cluster with the data: quorumgate recover apply "
                + storage + " --members=" + self);
    }
}
