package dev.quorumgate.state.command;

import dev.quorumgate.metrics.model.ExportedFamily.Temporality;

/** What wrote a stored family, which determines whether a push may remove or replace it. */
public enum FamilyOrigin {
    /** Only pushes or pings wrote the family. Before log format 13, every family has this origin. */
    PUSH(0),

    /** An OTLP export wrote a last value. A PUT keeps the family, and a push of the same name replaces it. */
    EXPORT(1),

    /** OTLP exports added to the family. A PUT keeps it, and a push that would replace it is rejected. */
    EXPORTED_TOTAL(2);

    private final int code;

    FamilyOrigin(int code) {
        this.code = code;
    }

    /** Returns the origin with this {@link #code}, and throws {@link IllegalStateException} if there is none. */
    public static FamilyOrigin of(int code) {
        return switch (code) {
            case 0 -> PUSH;
            case 1 -> EXPORT;
            case 2 -> EXPORTED_TOTAL;
            default -> throw new IllegalStateException("unknown family origin " + code);
        };
    }

    public static FamilyOrigin ofExport(Temporality temporality) {
        return temporality == Temporality.CURRENT ? EXPORT : EXPORTED_TOTAL;
    }

    /** Returns the number that is stored and hashed. A higher number gives more protection. */
    public int code() {
        return code;
    }

    public boolean isExport() {
        return this != PUSH;
    }

    /** Returns the origin of a family that combines values of both origins. */
    public FamilyOrigin combine(FamilyOrigin other) {
        return other.code > code ? other : this;
    }
}
