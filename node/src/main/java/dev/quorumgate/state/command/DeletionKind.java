package dev.quorumgate.state.command;

/** How the group of a group tombstone was deleted. The constant names are part of the log format. */
public enum DeletionKind {
    /** The group is stored or has expired, or it was deleted before log format 13, which cleared its failures. */
    NONE,
    /** The group was deleted by its path, as jobs delete their own groups. Its next run is still expected. */
    BY_PATH,
    /** The group was deleted by a selector, as operators delete groups. No further run is expected. */
    BY_SELECTOR
}
