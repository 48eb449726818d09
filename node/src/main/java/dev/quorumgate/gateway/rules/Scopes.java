package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.yaml.SourcePosition;
import dev.quorumgate.common.yaml.YamlMapping;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidSelectorException;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.PromQl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The {@code scopes} section, with which one file confines the others to their own groups. Each entry of a confined
 * file gets the matchers of its scope, so no later code needs to know about scopes.
 */
final class Scopes {
    static final String KEY = "scopes";

    /** Thrown if an entry could have an effect outside the scope of its file. */
    static final class OutOfScopeException extends Exception {
        private static final long serialVersionUID = 1L;

        OutOfScopeException(String message) {
            super(message);
        }
    }

    private final Set<String> files;
    private final Map<String, GroupSelector> byFile = new TreeMap<>();

    /** The position of the section in each file that has one. A valid document has at most one. */
    private final Map<String, SourcePosition> sections = new TreeMap<>();

    /** Creates the scopes of a document that has the given files. */
    Scopes(Set<String> files) {
        this.files = files;
    }

    Map<String, GroupSelector> byFile() {
        return byFile;
    }

    /** Reads a file's section, if it has one, and records errors in the mapping. */
    void read(String file, YamlMapping root) {
        root.readMapping(KEY).ifPresent(section -> {
            sections.put(file, root.positionOf(KEY));
            section.readScalarMap().forEach((listed, text) -> {
                if (listed.equals(file)) {
                    section.reject(listed, "the file that sets the scopes has no scope; remove this line");
                } else if (!files.contains(listed)) {
                    section.reject(listed, "this file has a scope, but is missing from the rules directory");
                }
                RuleValueParser.parseSelector(text).ifPresent(scope -> byFile.put(listed, scope));
            });
        });
    }

    /** Returns an error for each file that competes for the section, or that the section does not list. */
    List<RulesError> checkFiles() {
        if (sections.size() > 1) {
            return sections.entrySet().stream()
                    .map(section -> RulesError.inFile(
                            section.getKey(),
                            section.getValue() + ": scopes: only one file may have this section, but "
                                    + String.join(" and ", sections.keySet()) + " have it"))
                    .toList();
        }
        return sections.keySet().stream()
                .flatMap(owner -> files.stream()
                        .filter(file -> !file.equals(owner) && !byFile.containsKey(file))
                        .map(file -> RulesError.inFile(
                                file,
                                "1:1: this file has no scope; list it under scopes in " + owner
                                        + ", with '{}' if it may match all groups")))
                .toList();
    }

    GroupSelector scopeOf(String file) {
        return byFile.getOrDefault(file, GroupSelector.ALL);
    }

    static Rule confine(Rule rule, GroupSelector scope) throws OutOfScopeException {
        Set<String> dropped = rule.aggregation().map(Aggregation::droppedLabels).orElse(Set.of());
        for (LabelMatcher limit : scope.matchers()) {
            String name = limit.name();
            // Both would merge a group with others that have any value of the label.
            if (dropped.contains(name) || rule.runLabels().orElse(List.of()).contains(name)) {
                throw new OutOfScopeException((dropped.contains(name) ? "drop_labels" : "run_labels")
                        + ": the scope of this file, " + scope + ", depends on the label " + name);
            }
            if (rule.resourceLabels().isPresent() && !name.equals(GroupingKey.JOB)) {
                throw new OutOfScopeException("resource_labels: this key applies to a whole job, but the scope of"
                        + " this file, " + scope + ", also depends on the label " + name);
            }
        }
        Rule confined = rule.withSelector(confine(rule.selector(), scope));
        for (String job : scope.matchers().isEmpty() ? List.<String>of() : confined.expectedJobs()) {
            // Until the job has run, a check with this key stands in for it.
            GroupingKey expected = confined.selector().narrowToJob(job).commonKey();
            if (!scope.matches(expected)) {
                throw new OutOfScopeException(
                        "match: the schedule expects " + expected + ", which is outside the scope of this file, "
                                + scope + "; add a value for each label of the scope");
            }
        }
        return confined;
    }

    static Grant confine(Grant grant, GroupSelector scope) throws OutOfScopeException {
        return new Grant(grant.user(), confine(grant.selector(), scope), grant.permissions());
    }

    private static GroupSelector confine(GroupSelector selector, GroupSelector scope) throws OutOfScopeException {
        List<LabelMatcher> matchers = new ArrayList<>(selector.matchers());
        for (LabelMatcher limit : scope.matchers()) {
            if (!isImplied(limit, selector, scope)) {
                matchers.add(limit);
            }
        }
        try {
            return matchers.size() == selector.matchers().size() ? selector : GroupSelector.of(matchers);
        } catch (InvalidSelectorException e) {
            throw new OutOfScopeException("match: together with the scope of this file: " + e.getMessage());
        }
    }

    /**
     * Returns whether a selector needs no further matcher for a limit, so that adding a scope leaves most rules
     * unchanged. A value beyond the limit is an error, because a rule expects a job that it names, even without groups.
     */
    private static boolean isImplied(LabelMatcher limit, GroupSelector selector, GroupSelector scope)
            throws OutOfScopeException {
        boolean isImplied = selector.matchers().contains(limit);
        for (LabelMatcher matcher : selector.matchers()) {
            List<String> values = matcher.name().equals(limit.name()) ? matcher.literalValues() : List.of();
            for (String value : values) {
                if (!value.isEmpty() && !limit.matches(value)) {
                    throw new OutOfScopeException("match: " + limit.name() + "=" + PromQl.quote(value)
                            + " is outside the scope of this file, " + scope);
                }
            }
            if (matcher.excludes(limit)) {
                throw new OutOfScopeException("match: " + matcher + " is outside the scope of this file, " + scope);
            }
            isImplied |= !values.isEmpty() && values.stream().allMatch(limit::matches);
        }
        return isImplied;
    }
}
