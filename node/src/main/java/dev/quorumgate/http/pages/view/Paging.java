package dev.quorumgate.http.pages.view;

import java.util.List;

/**
 * The part of a list that a page shows.
 *
 * @param offset number of rows before the page. If the list has become shorter than that, its last page is shown
 */
public record Paging(long offset, long total) {
    public static final int ROWS = 50;

    public Paging {
        offset = offset < total ? offset : Math.max(0, total - 1) / ROWS * ROWS;
    }

    public long end() {
        return Math.min(total, offset + ROWS);
    }

    <T> List<T> of(List<T> all) {
        return all.subList((int) offset, (int) end());
    }

    /** Returns the address of the page that is a number of pages further. */
    public String link(String address, int pages) {
        return address + (address.contains("?") ? "&" : "?") + "offset=" + Math.max(0, offset + (long) pages * ROWS);
    }
}
