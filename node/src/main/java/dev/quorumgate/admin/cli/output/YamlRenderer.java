package dev.quorumgate.admin.cli.output;

import org.yaml.snakeyaml.DumperOptions;

/** Writes trees of maps, lists and values as YAML. */
final class YamlRenderer {
    private static final int UNLIMITED_WIDTH = Integer.MAX_VALUE;

    private YamlRenderer() {}

    static String write(Object tree) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        options.setWidth(UNLIMITED_WIDTH);
        return new org.yaml.snakeyaml.Yaml(options).dump(tree);
    }
}
