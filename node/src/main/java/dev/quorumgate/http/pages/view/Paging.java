package dev.quorumgate.http.pages.view;

import java.util.List;

/**
 * The range of rows on one page of a paginated list.
 *
 * @param offset the number of rows before the page. An offset beyond the end of the list selects the last page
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

    /**
     * Returns the URL of another page of the list.
     *
     * @param pages the number of pages to move forward, or backward if negative
     */
    public String link(String address, int pages) {
        return address + (address.contains("?") ? "&" : "?") + "offset=" + Math.max(0, offset + (long) pages * ROWS);
    }
}
