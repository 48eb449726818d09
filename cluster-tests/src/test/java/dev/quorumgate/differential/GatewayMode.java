package dev.quorumgate.differential;

import java.util.ArrayList;
import java.util.List;

/** A combination of the flags that affect which pushes a gateway accepts. Both gateways start with the same flags. */
public enum GatewayMode {
    DEFAULT(true, false),
    UTF8_NAMES(true, true),
    UNCHECKED(false, false),
    UNCHECKED_UTF8_NAMES(false, true);

    /** The modes of eight consecutive seeds, weighted toward the default mode, which is typical in practice. */
    private static final List<GatewayMode> WEIGHTED_MODES =
            List.of(DEFAULT, UTF8_NAMES, DEFAULT, UNCHECKED, DEFAULT, UTF8_NAMES, DEFAULT, UNCHECKED_UTF8_NAMES);

    private final boolean checksConsistency;
    private final boolean allowsUtf8Names;

    GatewayMode(boolean checksConsistency, boolean allowsUtf8Names) {
        this.checksConsistency = checksConsistency;
        this.allowsUtf8Names = allowsUtf8Names;
    }

    /** Returns the mode for a seed's request sequence. */
    static GatewayMode forSeed(long seed) {
        return WEIGHTED_MODES.get((int) Math.floorMod(seed, (long) WEIGHTED_MODES.size()));
    }

    boolean checksConsistency() {
        return checksConsistency;
    }

    boolean allowsUtf8Names() {
        return allowsUtf8Names;
    }

    List<String> flags() {
        List<String> flags = new ArrayList<>(List.of("--web.enable-admin-api"));
        if (!checksConsistency) {
            flags.add("--push.disable-consistency-check");
        }
        if (allowsUtf8Names) {
            flags.add("--push.enable-utf8-names");
        }
        return flags;
    }

    /** Returns the escaping scheme to request so that a scrape returns names unchanged. */
    String escapingScheme() {
        return allowsUtf8Names ? "allow-utf-8" : "underscores";
    }
}
