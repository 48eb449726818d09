package dev.quorumgate.admin.cli.output;

import org.yaml.snakeyaml.DumperOptions;

/** Writes trees of maps, lists and values as YAML. */
final class Yaml {
    private static final int NEVER = Integer.MAX_VALUE;

    private Yaml() {}

    static String write(Object tree) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        options.setWidth(NEVER);
        return new org.yaml.snakeyaml.Yaml(options).dump(tree);
    }
}
