package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The origin of the groups of an import. */
interface ImportSource {
    /** Returns its URL or path. */
    String name();

    /** Returns the version of the Pushgateway; empty if it is unknown. */
    String version();

    /**
     * Reads the selected groups.
     *
     * @param losses receives what cannot be imported
     */
    void read(Predicate<GroupingKey> selector, ImportWarnings losses, Consumer<PushgatewayGroup> taker)
            throws InterruptedException;
}
