package dev.quorumgate.admin.cli.rules;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import dev.quorumgate.gateway.rules.RulesText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;

/** Formats the difference between two rules documents as a unified diff of each file. */
final class RulesDiff {
    private static final int CONTEXT_LINES = 3;

    /** The time and memory of a minimal diff grow with the square of the changed lines. */
    private static final int CHANGED_LINES_MAX = 3000;

    private RulesDiff() {}

    /**
     * Returns the diff, which is empty if the files are equal.
     *
     * @param source the name of the file or directory that the new text came from
     */
    static String format(String oldText, String newText, String source) {
        Map<String, List<String>> before = splitIntoLines(oldText);
        Map<String, List<String>> after = splitIntoLines(newText);
        Set<String> files = new TreeSet<>(before.keySet());
        files.addAll(after.keySet());
        List<String> diff = new ArrayList<>();
        for (String file : files) {
            List<String> oldLines = before.getOrDefault(file, List.of());
            diff.addAll(UnifiedDiffUtils.generateUnifiedDiff(
                    join("cluster", file),
                    join(source, file),
                    oldLines,
                    compare(oldLines, after.getOrDefault(file, List.of())),
                    CONTEXT_LINES));
        }
        return String.join("\n", diff);
    }

    private static Map<String, List<String>> splitIntoLines(String text) {
        Map<String, List<String>> lines = new HashMap<>();
        RulesText.split(text)
                .forEach(part -> lines.computeIfAbsent(part.file(), any -> new ArrayList<>())
                        .addAll(part.text().lines().toList()));
        return lines;
    }

    private static String join(String directory, String file) {
        return directory + (file.isEmpty() || directory.endsWith("/") ? "" : "/") + file;
    }

    /** Returns the minimal patch or, after a rewrite, one that replaces the whole file. */
    private static Patch<String> compare(List<String> before, List<String> after) {
        try {
            return DiffUtils.diff(before, after, new DiffAlgorithmListener() {
                @Override
                public void diffStart() {}

                @Override
                public void diffStep(int changedLines, int max) {
                    if (changedLines > CHANGED_LINES_MAX) {
                        throw new CancellationException();
                    }
                }

                @Override
                public void diffEnd() {}
            });
        } catch (CancellationException e) {
            Patch<String> patch = new Patch<>();
            patch.addDelta(new ChangeDelta<>(new Chunk<>(0, before), new Chunk<>(0, after)));
            return patch;
        }
    }
}
