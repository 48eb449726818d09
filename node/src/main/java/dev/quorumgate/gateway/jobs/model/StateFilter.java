package dev.quorumgate.gateway.jobs.model;

import java.util.Locale;

/** Selects the jobs of a list by their state. */
public enum StateFilter {
    PROBLEM,
    FAILING,
    OVERDUE,
    NEW,
    OK,
    PAUSED;

    public boolean matches(Job.State state) {
        return this == PROBLEM ? state.isProblem() : name().equals(state.name());
    }

    public String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
