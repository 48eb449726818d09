package dev.quorumgate.gateway.request;

import com.google.common.base.Splitter;
import dev.quorumgate.cluster.model.OutdatedLogin;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.ShellQuoting;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.Optional;

/**
 * Decides what one client sees of a {@link Reason}, and of what else failures leave behind. All of it is stored, and is
 * redacted whenever it is returned, in two independent ways:
 *
 * <ul>
 *   <li>A client that may not scrape every group does not learn the names or sizes of the others.
 *   <li>A group's <em>details</em> need {@link Permissions#canReadDetails}. They are the output of its runs, the
 *       rejected parts of its pushes, and the addresses of its clients.
 * </ul>
 */
public record Redactor(Permissions permissions) {

    /** Redacts a rejection for its sender, who may see what it has sent. */
    public Reason redactResponse(Reason reason) {
        return canReadAllGroups() ? reason : Reason.ofInput(render(reason, /* hasDetails= */ true), "");
    }

    public Outcome redactResponse(Outcome outcome) {
        return outcome instanceof Outcome.Rejected rejected
                ? new Outcome.Rejected(rejected.cause(), redactResponse(rejected.reason()), rejected.position())
                : outcome;
    }

    /** Returns what the client may see of the stored reason for a group's failure, and how to read the rest. */
    public String redactReason(GroupingKey key, Reason reason) {
        return renderWithAdvice(reason, permissions.canReadDetails(key), formatAdvice("list", Optional.of(key)));
    }

    private String renderWithAdvice(Reason reason, boolean hasDetails, String advice) {
        String text = render(reason, hasDetails);
        return hasDetails || text.equals(render(reason, /* hasDetails= */ true)) ? text : text + "\n" + advice;
    }

    /** Leaves out the lines of which nothing is visible. */
    private String render(Reason reason, boolean hasDetails) {
        boolean canReadAll = canReadAllGroups();
        String text = reason.render(part -> switch (part.audience()) {
            case EVERYBODY -> true;
            case DETAILS -> hasDetails;
            case GROUP ->
                canReadAll
                        || ReasonParts.groupOf(part)
                                .filter(key -> permissions.isAllowed(Permission.SCRAPE, key))
                                .isPresent();
            case RULE -> canReadAll || isOwnRule(part.subject());
            case ALL_GROUPS -> canReadAll;
            case UNKNOWN -> canReadAll && hasDetails;
        });
        return hasDetails
                ? text
                : String.join("\n", Splitter.on('\n').omitEmptyStrings().split(text));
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

    public Warning redact(GroupingKey key, Warning warning) {
        return warning.quotesInput()
                ? new Warning(
                        warning.kind(),
                        render(warning.detail().orInput("the details are hidden"), permissions.canReadDetails(key)))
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
                Reason.ofPublic(redactReason(push, hasDetails)),
                push.count()));
    }

    /** Returns whether the client may learn of a login. The name of a user is one of a group's details. */
    public boolean canSee(OutdatedLogin login) {
        return login.key()
                .map(key -> permissions.isAllowed(Permission.SCRAPE, key)
                        && (login.isAnonymous() || permissions.canReadDetails(key)))
                .orElseGet(() -> canReadAllGroups() && permissions.canReadAllDetails());
    }

    /** A missing label may have any value, so {@code team!="b"} must not match a key that lacks {@code team}. */
    private static boolean matchesPartialKey(GroupSelector selector, GroupingKey key) {
        return selector.matchers().stream().allMatch(matcher -> key.hasLabel(matcher.name())) && selector.matches(key);
    }

    private String redactReason(RefusedPush push, boolean hasDetails) {
        if (push.status() == RefusalReason.FORBIDDEN.status()) {
            // The reason names the sender, who can be any other team's user.
            return hasDetails && canReadAllGroups()
                    ? push.reason().text()
                    : "the client may not push here\nFor the details, run: " + formatCommand("refused", push.key());
        }
        // The reason for a failed login, a timeout or an outage quotes nothing that the client has sent.
        return push.status() == RefusalReason.UNAUTHORIZED.status()
                        || push.status() == RefusalReason.TIMEOUT.status()
                        || push.status() >= RefusalReason.UNAVAILABLE.status()
                ? push.reason().text()
                : renderWithAdvice(push.reason(), hasDetails, formatAdvice("refused", push.key()));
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

    private String formatAdvice(String subcommand, Optional<GroupingKey> key) {
        return "For the details, " + (permissions.canLogIn() ? "log in as a user who may read or push here, or " : "")
                + "run: " + formatCommand(subcommand, key)
                + (permissions.isOpenGateway()
                        ? "\nTo show them to everybody, add this line to the rules: access: [{user: '*', may: admin}]"
                        : "");
    }

    private static String formatCommand(String subcommand, Optional<GroupingKey> key) {
        return "quorumgate job " + subcommand
                + key.map(group -> " --job=" + ShellQuoting.quote(group.job())).orElse("");
    }
}
