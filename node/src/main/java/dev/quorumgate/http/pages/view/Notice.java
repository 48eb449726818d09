package dev.quorumgate.http.pages.view;

/**
 * An important message at the top of a page.
 *
 * @param title the problem, in a few words
 * @param text what it means here, and what to do
 */
public record Notice(Level level, String title, String text) {
    /** The severity. */
    public enum Level {
        WARNING,
        ERROR;

        /** The severity as a CSS class. */
        public String word() {
            return this == ERROR ? "error" : "warning";
        }
    }

    public static Notice error(String title, String text) {
        return new Notice(Level.ERROR, title, text);
    }

    public static Notice warning(String title, String text) {
        return new Notice(Level.WARNING, title, text);
    }
}
