package dev.quorumgate.differential;

import java.util.ArrayList;
import java.util.List;

/** A combination of the flags that affect which pushes a gateway accepts. Both gateways start with the same flags. */
public enum Mode {
    DEFAULT(true, false),
    UTF8_NAMES(true, true),
    UNCHECKED(false, false),
    UNCHECKED_UTF8_NAMES(false, true);

    /** The modes of eight consecutive seeds, weighted toward the default mode, which is typical in practice. */
    private static final List<Mode> OF_EIGHT =
            List.of(DEFAULT, UTF8_NAMES, DEFAULT, UNCHECKED, DEFAULT, UTF8_NAMES, DEFAULT, UNCHECKED_UTF8_NAMES);

    private final boolean checked;
    private final boolean utf8Names;

    Mode(boolean checked, boolean utf8Names) {
        this.checked = checked;
        this.utf8Names = utf8Names;
    }

    /** Returns the mode for a seed's request sequence. */
    static Mode of(long seed) {
        return OF_EIGHT.get((int) Math.floorMod(seed, (long) OF_EIGHT.size()));
    }

    boolean checked() {
        return checked;
    }

    boolean utf8Names() {
        return utf8Names;
    }

    List<String> flags() {
        List<String> flags = new ArrayList<>(List.of("--web.enable-admin-api"));
        if (!checked) {
            flags.add("--push.disable-consistency-check");
        }
        if (utf8Names) {
            flags.add("--push.enable-utf8-names");
        }
        return flags;
    }

    /** Returns the escaping scheme to request so that a scrape returns names unchanged. */
    String escaping() {
        return utf8Names ? "allow-utf-8" : "underscores";
    }
}
