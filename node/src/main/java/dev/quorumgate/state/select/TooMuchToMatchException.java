package dev.quorumgate.state.select;

/** A selector needs too much time to find its groups. The message has the cause and advice. */
public final class TooMuchToMatchException extends Exception {
    private static final long serialVersionUID = 1L;

    TooMuchToMatchException(String message) {
        super(message);
    }
}
