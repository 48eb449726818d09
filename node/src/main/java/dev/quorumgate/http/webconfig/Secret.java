package dev.quorumgate.http.webconfig;

/** A string that must not appear in logs or the web UI. */
public record Secret(String text) {
    @Override
    public String toString() {
        return "<secret>";
    }
}
