package dev.quorumgate.common.text;

import com.google.common.collect.Maps;
import com.google.errorprone.annotations.CompileTimeConstant;
import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Why something was rejected, as a sequence of parts that each know who may read them. The wording of a template is
 * public, and the strings that fill it are private, so rewording a reason cannot reveal anything.
 *
 * <p>The parts are kept in one string, which is as cheap to store and compare as plain text. A string without the
 * marker is an <em>untyped</em> reason, as log formats before 14 store it. Nothing is known about it, so all of it is
 * private.
 *
 * @param stored the form in the store, which must keep opening
 */
public record Reason(String stored) {
    public static final Reason NONE = new Reason("");

    /** Room for what frames a part. Buffers are sized, because one entry may need thousands of reasons. */
    private static final int FRAME_LENGTH = 16;

    private static final char MARKER = '\u0001';
    private static final String OMISSION = "…";

    /** Stands for private input. It is ASCII, which halves the memory for a reason. */
    private static final String HIDDEN = "...";

    /** Who may read a part. The codes are stored. */
    public enum Audience {
        EVERYBODY('e'),
        /** Those who may read the details of the rejected group, because the part quotes its input. */
        DETAILS('d'),
        /** Those who may read the other group that is the part's subject. */
        GROUP('g'),
        /** Those who may read all groups of the rule whose selector is the part's subject. */
        RULE('r'),
        ALL_GROUPS('a'),
        /** Only those who may read both the details and all groups. */
        UNKNOWN('u');

        private static final Map<Character, Audience> BY_CODE = Maps.uniqueIndex(List.of(values()), each -> each.code);

        private final char code;

        Audience(char code) {
            this.code = code;
        }
    }

    /**
     * A piece of a reason's text.
     *
     * @param subject the group, rule or label that the part is about; empty if it needs none, or was cut off
     * @param substitute what others read instead
     */
    public record Part(Audience audience, String subject, String text, String substitute) {}

    /**
     * Fills each {@code %s} of a template, which has no other placeholder. A reason keeps its parts, an integer is
     * public, and anything else is private input.
     */
    @FormatMethod
    public static Reason of(@FormatString String template, Object... arguments) {
        int length = template.length() + FRAME_LENGTH;
        for (Object argument : arguments) {
            length += FRAME_LENGTH + (argument instanceof Reason reason ? reason.stored.length() : 2 * FRAME_LENGTH);
        }
        StringBuilder stored = new StringBuilder(length).append(MARKER);
        int from = 0;
        for (Object argument : arguments) {
            int to = template.indexOf("%s", from);
            appendPublic(stored, template.substring(from, to));
            if (argument instanceof Reason reason) {
                reason.appendTo(stored);
            } else if (argument instanceof Integer || argument instanceof Long) {
                appendPublic(stored, argument.toString());
            } else {
                append(stored, new Part(Audience.DETAILS, "", argument.toString(), HIDDEN));
            }
            from = to + "%s".length();
        }
        return finish(appendPublic(stored, template.substring(from)));
    }

    /** Returns text that everybody may read although it is no constant, such as the name of a type. */
    public static Reason ofPublic(String text) {
        return of(new Part(Audience.EVERYBODY, "", text, ""));
    }

    /** Returns text that quotes the rejected input. */
    public static Reason ofInput(String text, @CompileTimeConstant String substitute) {
        return of(new Part(Audience.DETAILS, "", text, substitute));
    }

    public static Reason of(Part part) {
        int length = part.subject.length() + part.text.length() + part.substitute.length() + FRAME_LENGTH;
        return finish(append(new StringBuilder(length).append(MARKER), part));
    }

    /** Reads a reason from a message; see {@link #storedIfTyped}. */
    public static Reason fromMessage(String text, String storedIfTyped) {
        return new Reason(storedIfTyped.isEmpty() ? text : storedIfTyped);
    }

    /** Joins the reasons that are not empty. */
    public static Reason join(@CompileTimeConstant String separator, List<Reason> reasons) {
        int length = reasons.stream()
                .mapToInt(reason -> reason.stored.length() + FRAME_LENGTH)
                .sum();
        StringBuilder stored = new StringBuilder(length).append(MARKER);
        for (Reason reason : reasons) {
            reason.appendTo(appendPublic(stored, stored.length() == 1 || reason.isEmpty() ? "" : separator));
        }
        return finish(stored);
    }

    public boolean isEmpty() {
        return stored.isEmpty();
    }

    public boolean isTyped() {
        return !stored.isEmpty() && stored.charAt(0) == MARKER;
    }

    public boolean isPublic() {
        return parts().stream().allMatch(part -> part.audience == Audience.EVERYBODY);
    }

    /** Returns what a message carries beside the text, which is all that members of log format 13 read. */
    public String storedIfTyped() {
        return isTyped() ? stored : "";
    }

    /** Returns the whole text, for operators and logs. */
    public String text() {
        return isTyped() ? render(part -> true) : stored;
    }

    /** Returns the text with a substitute for each part that a reader may not see. */
    public String render(Predicate<Part> isVisible) {
        return parts().stream()
                .map(part -> isVisible.test(part) ? part.text : part.substitute)
                .collect(Collectors.joining());
    }

    /** Returns this reason as log formats before 14 store it. */
    public Reason untyped() {
        return new Reason(text());
    }

    /** Returns this reason, or all of an untyped one as input, if it is known to name no other group. */
    public Reason orInput(@CompileTimeConstant String substitute) {
        return isTyped() ? this : ofInput(stored, substitute);
    }

    /** Applies a function to the text of each part. */
    public Reason map(UnaryOperator<String> change) {
        return encode(parts().stream()
                .map(part -> new Part(part.audience, part.subject, change.apply(part.text), part.substitute))
                .toList());
    }

    /** Returns a reason whose text is that of {@link Utf16#truncate}. */
    public Reason truncate(int lengthMax) {
        if (stored.length() <= lengthMax || text().length() <= lengthMax) {
            return this;
        }
        String truncated = Utf16.truncate(text(), lengthMax);
        if (!isTyped()) {
            return new Reason(truncated);
        }
        List<Part> kept = new ArrayList<>();
        int remaining = truncated.length() - OMISSION.length();
        for (Part part : parts()) {
            if (part.text.length() > remaining) {
                kept.add(new Part(part.audience, "", part.text.substring(0, remaining), part.substitute));
                break;
            }
            kept.add(part);
            remaining -= part.text.length();
        }
        kept.add(new Part(Audience.EVERYBODY, "", OMISSION, ""));
        return encode(kept);
    }

    public List<Part> parts() {
        List<Part> untyped =
                isEmpty() ? List.of() : List.of(new Part(Audience.UNKNOWN, "", stored, "the reason is hidden"));
        return isTyped() ? decode().orElse(untyped) : untyped;
    }

    private static Reason encode(List<Part> parts) {
        StringBuilder stored = new StringBuilder().append(MARKER);
        parts.forEach(part -> append(stored, part));
        return finish(stored);
    }

    private void appendTo(StringBuilder target) {
        if (isTyped()) {
            target.append(stored, 1, stored.length());
        } else {
            parts().forEach(part -> append(target, part));
        }
    }

    private static StringBuilder appendPublic(StringBuilder stored, String text) {
        return append(stored, new Part(Audience.EVERYBODY, "", text, ""));
    }

    /** Writes a part as its audience's code, followed by its three strings, each as {@code LENGTH:TEXT}. */
    private static StringBuilder append(StringBuilder stored, Part part) {
        if (!part.text.isEmpty()) {
            stored.append(part.audience.code);
            stored.append(part.subject.length()).append(':').append(part.subject);
            stored.append(part.text.length()).append(':').append(part.text);
            stored.append(part.substitute.length()).append(':').append(part.substitute);
        }
        return stored;
    }

    private static Reason finish(StringBuilder stored) {
        return stored.length() == 1 ? NONE : new Reason(stored.toString());
    }

    private Optional<List<Part>> decode() {
        List<Part> parts = new ArrayList<>();
        for (int position = 1; position < stored.length(); ) {
            Audience audience = Audience.BY_CODE.get(stored.charAt(position));
            int subject = position + 1;
            int text = skipField(subject);
            int substitute = skipField(text);
            position = skipField(substitute);
            if (audience == null || position < 0) {
                return Optional.empty();
            }
            parts.add(new Part(
                    audience, readField(subject, text), readField(text, substitute), readField(substitute, position)));
        }
        return Optional.of(parts);
    }

    /** Returns where the field at a position ends, or -1 if it is malformed or the position is -1. */
    private int skipField(int position) {
        int start = position < 0 ? 0 : stored.indexOf(':', position) + 1;
        try {
            int length = start == 0 ? -1 : Integer.parseInt(stored, position, start - 1, 10);
            return length < 0 || length > stored.length() - start ? -1 : start + length;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private String readField(int position, int end) {
        return stored.substring(stored.indexOf(':', position) + 1, end);
    }

    @Override
    public String toString() {
        return text();
    }
}
