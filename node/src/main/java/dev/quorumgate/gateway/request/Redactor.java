package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.text.ShellQuoting;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.Optional;

/**
 * Decides what one client sees of the text that failures leave behind. The text is stored complete, and is redacted
 * whenever it is returned, in two independent ways:
 *
 * <ul>
 *   <li>A client that may not scrape every group does not learn the names or sizes of the others.
 *   <li>A group's <em>details</em> need {@link Permissions#canReadDetails}. They are the output of its runs, the
 *       rejected parts of its pushes, and the addresses of its clients.
 * </ul>
 */
public record Redactor(Permissions permissions) {

    /** Redacts a rejection for its sender, who may see what it has sent. */
    public String redactResponse(String reason) {
        return canReadAllGroups()
                ? reason
                : RejectionText.withoutOthers(
                        reason, key -> permissions.isAllowed(Permission.SCRAPE, key), this::isOwnRule);
    }

    public Outcome redactResponse(Outcome outcome) {
        return outcome instanceof Outcome.Rejected rejected
                ? new Outcome.Rejected(rejected.cause(), redactResponse(rejected.reason()), rejected.position())
                : outcome;
    }

    /** Redacts the stored reason for a rejected push to a group. */
    public String redactReason(GroupingKey key, String reason) {
        return permissions.canReadDetails(key)
                ? redactResponse(reason)
                : withoutBody(reason, formatAdvice("list", Optional.of(key)));
    }

    /** Returns a run's output, or instead says how to read it. */
    public String redactOutput(GroupingKey key, String output) {
        return output.isEmpty() || permissions.canReadDetails(key)
                ? output
                : "The output is hidden. " + formatAdvice("list", Optional.of(key));
    }

    /** Returns the address of a group's client, or an empty string if it is hidden. */
    public String redactAddress(GroupingKey key, String address) {
        return address.isEmpty() || permissions.canReadDetails(key) ? address : "";
    }

    /** Redacts a warning. Only the one about invalid data points quotes a rejected body. */
    public Warning redact(GroupingKey key, Warning warning) {
        return warning.kind() == Warning.Kind.INVALID && !permissions.canReadDetails(key)
                ? new Warning(
                        warning.kind(), "an export has invalid points (" + formatAdvice("list", Optional.of(key)) + ")")
                : warning;
    }

    /** Redacts an entry of the refused push list, or returns empty if the client may not scrape its group. */
    public Optional<RefusedPush> redact(RefusedPush push) {
        Permissions certain = push.isKeyPartial()
                ? permissions.with(SelectorMatcher.unmetered(Redactor::matchesPartialKey))
                : permissions;
        if (!push.key().map(key -> certain.isAllowed(Permission.SCRAPE, key)).orElseGet(this::canReadAllGroups)) {
            return Optional.empty();
        }
        boolean hasDetails = push.key().map(certain::canReadDetails).orElseGet(permissions::canReadAllDetails);
        return Optional.of(new RefusedPush(
                push.time(),
                push.node(),
                hasDetails ? push.source() : "",
                push.request(),
                push.key(),
                push.isKeyPartial(),
                push.status(),
                redactReason(push, hasDetails),
                push.count()));
    }

    /** A missing label may have any value, so {@code team!="b"} must not match a key that lacks {@code team}. */
    private static boolean matchesPartialKey(GroupSelector selector, GroupingKey key) {
        return selector.matchers().stream().allMatch(matcher -> key.hasLabel(matcher.name())) && selector.matches(key);
    }

    private String redactReason(RefusedPush push, boolean hasDetails) {
        if (push.status() == RefusalReason.FORBIDDEN.status()) {
            // The reason names the sender, who can be any other team's user.
            return hasDetails && canReadAllGroups()
                    ? push.reason()
                    : "the client may not push here\nFor the details, run: " + formatCommand("refused", push.key());
        }
        // The reason for a failed login, a timeout or an outage quotes nothing that the client has sent.
        return hasDetails
                        || push.status() == RefusalReason.UNAUTHORIZED.status()
                        || push.status() == RefusalReason.TIMEOUT.status()
                        || push.status() >= RefusalReason.UNAVAILABLE.status()
                ? redactResponse(push.reason())
                : withoutBody(push.reason(), formatAdvice("refused", push.key()));
    }

    private String withoutBody(String reason, String advice) {
        String remainder = RejectionText.withoutBody(reason);
        return redactResponse(remainder) + (remainder.equals(reason) ? "" : "\n" + advice);
    }

    private boolean canReadAllGroups() {
        return permissions.isAllowedForAll(Permission.SCRAPE);
    }

    private boolean isOwnRule(String selector) {
        return permissions.rules().limitedRules().stream()
                .map(permissions.rules().list()::get)
                .anyMatch(rule -> rule.selector().toString().equals(selector)
                        && permissions.isAllowedForAll(Permission.SCRAPE, rule.selector()));
    }

    private static String formatAdvice(String subcommand, Optional<GroupingKey> key) {
        return "For the details, log in as a user who may push here, or run: " + formatCommand(subcommand, key);
    }

    private static String formatCommand(String subcommand, Optional<GroupingKey> key) {
        return "quorumgate job " + subcommand
                + key.map(group -> " --job=" + ShellQuoting.quote(group.job())).orElse("");
    }
}
