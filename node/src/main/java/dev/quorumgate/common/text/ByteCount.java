package dev.quorumgate.common.text;

import java.util.Locale;

/** Formats byte counts as human-readable sizes. */
public final class ByteCount {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    private static final int UNIT_FACTOR = 1024;

    private ByteCount() {}

    /** Formats a size such as {@code 12 MiB}, rounded down, with at most one decimal place for values below 10. */
    public static String format(long bytes) {
        int unit = 0;
        long size = bytes;
        long remainder = 0;
        while (size >= UNIT_FACTOR && unit < UNITS.length - 1) {
            remainder = size % UNIT_FACTOR;
            size /= UNIT_FACTOR;
            unit++;
        }
        long tenths = remainder * 10 / UNIT_FACTOR;
        return size < 10 && tenths > 0
                ? String.format(Locale.ROOT, "%d.%d %s", size, tenths, UNITS[unit])
                : size + " " + UNITS[unit];
    }

    /** Formats a size with one decimal place, such as {@code 12.3 MiB}, for values that readers compare. */
    public static String formatPrecisely(Number bytes) {
        int unit = 0;
        double size = bytes.doubleValue();
        for (; size >= UNIT_FACTOR - 0.05 && unit < UNITS.length - 1; unit++) {
            size /= UNIT_FACTOR;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", size, UNITS[unit]);
    }
}
