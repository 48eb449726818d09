package dev.quorumgate.http.pages.view;

/**
 * A warning or error banner at the top of a web UI page.
 *
 * @param title a short summary of the problem
 * @param text the problem's consequences and remedy
 */
public record Notice(Level level, String title, String text) {
    /** The severity of a notice, in ascending order. */
    public enum Level {
        WARNING,
        ERROR;

        public String cssClass() {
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
