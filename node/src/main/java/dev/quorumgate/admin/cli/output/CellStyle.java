package dev.quorumgate.admin.cli.output;

/** The severity of a cell's value, which a terminal shows as a color. */
public enum CellStyle {
    PLAIN(""),
    GOOD("32"),
    WARNING("33"),
    BAD("31");

    private final String code;

    CellStyle(String code) {
        this.code = code;
    }

    String paint(String text) {
        return code.isEmpty() ? text : "\u001b[" + code + "m" + text + "\u001b[0m";
    }
}
