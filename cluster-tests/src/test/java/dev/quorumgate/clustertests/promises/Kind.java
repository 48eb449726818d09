package dev.quorumgate.clustertests.promises;

/** The kinds of actions. Both builds must take many of each. */
enum Kind {
    PUSH,
    PING,
    EXPORT,
    DELETION,
    QUERY,
    RULE_FILE,
    COMMAND
}
