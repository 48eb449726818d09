package dev.quorumgate.http.pages.view;

import java.util.List;

/**
 * The range of rows on one page of a paginated list.
 *
 * @param offset the number of rows before the page. An offset beyond the end of the list selects the last page
 */
public record Paging(long offset, long total) {
    public static final int PAGE_SIZE = 50;

    public Paging {
        offset = offset < total ? offset : Math.max(0, total - 1) / PAGE_SIZE * PAGE_SIZE;
    }

    public long endOffset() {
        return Math.min(total, offset + PAGE_SIZE);
    }

    <T> List<T> slice(List<T> rows) {
        return rows.subList((int) offset, (int) endOffset());
    }

    /**
     * Returns the URL of another page of the list.
     *
     * @param pageDelta the number of pages to move forward, or backward if negative
     */
    public String pageUrl(String baseUrl, int pageDelta) {
        return baseUrl + (baseUrl.contains("?") ? "&" : "?") + "offset="
                + Math.max(0, offset + (long) pageDelta * PAGE_SIZE);
    }
}
