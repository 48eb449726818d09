package dev.quorumgate.cluster.raft.workaround;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of {@code raft-meta.conf}, which holds the membership after its log entry is purged. If Ratis 3.3.0
 * cannot write that file, it leaves the file empty or outdated, and continues. {@code StoredConfiguration} restores the
 * file from this copy.
 *
 * <p>Writing the copy may also fail. This is harmless while the log contains the entry, so {@link #save} must succeed
 * before each snapshot.
 *
 * <p>Remove this class when Ratis keeps the old file and the log until the new file is written.
 */
public final class ConfigurationCopy {
    public static final String FILE_NAME = "members.conf";

    private static final Logger logger = LoggerFactory.getLogger(ConfigurationCopy.class);

    private final Path file;

    @GuardedBy("this")
    private @Nullable LogEntryProto latest;

    @GuardedBy("this")
    private @Nullable LogEntryProto saved;

    public ConfigurationCopy(Path groupDirectory) {
        this.file = DataLayout.logDirectory(groupDirectory).resolve(FILE_NAME);
        this.saved = read();
        this.latest = saved;
    }

    private @Nullable LogEntryProto read() {
        try {
            return LogEntryProto.parseFrom(Files.readAllBytes(file));
        } catch (IOException e) {
            return null; // the next change writes the file
        }
    }

    /**
     * Copies a configuration that Ratis has just tried to write. Each new leader appends the unchanged membership
     * again; deferring that copy until the next snapshot saves two fsyncs per failover.
     *
     * <p>Ignores an older configuration, which a member may replay after a restart, or while it receives a snapshot.
     * The term is compared first, because a new leader can replace an uncommitted configuration at a lower index.
     */
    public synchronized void onConfigurationChanged(LogEntryProto configuration) {
        if (latest != null && TermIndex.valueOf(configuration).compareTo(TermIndex.valueOf(latest)) < 0) {
            return;
        }
        latest = configuration;
        if (saved != null && saved.getConfigurationEntry().equals(configuration.getConfigurationEntry())) {
            return;
        }
        try {
            save();
        } catch (IOException e) {
            logger.warn("{}; the log is kept until that succeeds", e.getMessage());
        }
    }

    /** Durably writes the latest configuration, unless it is already on disk. */
    public synchronized void save() throws IOException {
        if (latest != null && !latest.equals(saved)) {
            try {
                DurableFile.replace(file, latest.toByteArray());
            } catch (IOException e) {
                throw new IOException("cannot write the members to '" + file + "': " + FileFailure.describe(e), e);
            }
            saved = latest;
        }
    }
}
