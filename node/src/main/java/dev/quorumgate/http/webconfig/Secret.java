package dev.quorumgate.http.webconfig;

/** A text that must not appear in logs or pages. */
public record Secret(String text) {
    @Override
    public String toString() {
        return "<secret>";
    }
}
