package dev.quorumgate.admin.cli.output;

/** The severity of a cell's value, which a terminal shows as a color. */
public enum CellStyle {
    PLAIN(""),
    GOOD("32"),
    WARNING("33"),
    BAD("31");

    private final String ansiCode;

    CellStyle(String ansiCode) {
        this.ansiCode = ansiCode;
    }

    String colorize(String text) {
        return ansiCode.isEmpty() ? text : "\u001b[" + ansiCode + "m" + text + "\u001b[0m";
    }
}
