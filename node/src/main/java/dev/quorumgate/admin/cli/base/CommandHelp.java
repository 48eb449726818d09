package dev.quorumgate.admin.cli.base;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Renders the help of a command. Describes the command-specific flags, but lists only the names of the flags that most
 * commands share.
 */
public final class CommandHelp extends Help {
    /**
     * The lowest picocli {@code order} of the shared flags in {@link CliCommand}, {@link ClusterCommand} and
     * {@link TlsFlags}.
     */
    private static final int SHARED_ORDER = 90;

    private static final int NAMES_PER_LINE = 7;

    public CommandHelp(CommandSpec command, ColorScheme colours) {
        super(command, colours);
    }

    @Override
    protected Ansi.Text createDetailedSynopsisOptionsText(
            Collection<ArgSpec> done, Comparator<OptionSpec> order, boolean clustersSwitches) {
        done.addAll(visibleOptions(true));
        return super.createDetailedSynopsisOptionsText(done, order, clustersSwitches);
    }

    @Override
    public String optionListHeading(Object... parameters) {
        return visibleOptions(false).isEmpty() ? "" : super.optionListHeading(parameters);
    }

    @Override
    public String optionList() {
        StringBuilder text = new StringBuilder(optionListExcludingGroups(visibleOptions(false)));
        List<OptionSpec> shared = visibleOptions(true);
        if (!shared.isEmpty()) {
            text.append("\nShared flags, which 'quorumgate help flags' describes:");
            for (int i = 0; i < shared.size(); i++) {
                text.append(i % NAMES_PER_LINE == 0 ? "\n  " : "  ")
                        .append(String.join("/", shared.get(i).names()));
            }
            text.append('\n');
        }
        return text.toString();
    }

    /** Returns the help text for the flags that most commands share. */
    public String sharedOptionList() {
        return optionListExcludingGroups(visibleOptions(true));
    }

    private List<OptionSpec> visibleOptions(boolean areShared) {
        return commandSpec().options().stream()
                .filter(option -> !option.hidden() && areShared == (option.order() >= SHARED_ORDER))
                .sorted(Comparator.comparingInt(OptionSpec::order))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
