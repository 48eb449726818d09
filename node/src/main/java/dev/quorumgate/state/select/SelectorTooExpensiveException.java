package dev.quorumgate.state.select;

/** A selector needs too much time to find its groups. The message has the cause and advice. */
public final class SelectorTooExpensiveException extends Exception {
    private static final long serialVersionUID = 1L;

    SelectorTooExpensiveException(String message) {
        super(message);
    }
}
