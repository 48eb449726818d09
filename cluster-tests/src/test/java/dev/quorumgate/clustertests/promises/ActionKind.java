package dev.quorumgate.clustertests.promises;

/**
 * The category of an {@link Action}. The compatibility test requires both builds to accept a minimum number of actions
 * in each category.
 */
enum ActionKind {
    PUSH,
    PING,
    EXPORT,
    DELETION,
    QUERY,
    RULE_FILE,
    COMMAND;

    boolean reportsRun() {
        return this == PUSH || this == PING || this == EXPORT;
    }
}
