package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A source of groups to import: a running Pushgateway or its persistence file. */
interface ImportSource {
    /** Returns the source's URL or file path. */
    String name();

    /** Returns the Pushgateway version, or an empty string if unknown. */
    String version();

    /**
     * Passes each group that matches the selector to the consumer.
     *
     * @param warnings collects warnings about data that cannot be imported
     */
    void read(Predicate<GroupingKey> selector, ImportWarnings warnings, Consumer<PushgatewayGroup> consumer)
            throws InterruptedException;
}
