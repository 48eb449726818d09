package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.storage.pushgateway.PersistenceFile;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads groups from a Pushgateway persistence file. A corrupt file is rejected before any group is sent. */
record FileSource(Path file) implements ImportSource {
    /** The size limit for one group. No node accepts a larger push. */
    private static final int GROUP_BYTES_MAX = 256 << 20;

    @Override
    public String name() {
        return file.toString();
    }

    @Override
    public String version() {
        return "";
    }

    @Override
    public void read(Predicate<GroupingKey> selector, ImportWarnings warnings, Consumer<PushgatewayGroup> consumer) {
        try (PersistenceFile groups = PersistenceFile.open(file, GROUP_BYTES_MAX)) {
            PersistenceFile.validate(file, GROUP_BYTES_MAX);
            for (Optional<PushgatewayGroup> next = groups.next(); next.isPresent(); next = groups.next()) {
                next.filter(group -> selector.test(group.key()) && warnings.checkImportable(group))
                        .ifPresent(consumer);
            }
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, e.getMessage() + "\nIt is not a Quorumgate backup either.");
        }
    }
}
