package dev.quorumgate.cluster.raft.workaround;

import java.lang.reflect.Field;

/** Reads a field of Ratis that has no accessor. */
final class PrivateField {
    private PrivateField() {}

    static Object of(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "this version of Ratis has no field '" + name + "' in " + owner.getClass(), e);
        }
    }
}
