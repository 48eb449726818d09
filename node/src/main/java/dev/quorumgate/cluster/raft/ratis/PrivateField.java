package dev.quorumgate.cluster.raft.ratis;

import java.lang.reflect.Field;

/** Reads a field of Ratis that has no accessor. */
public final class PrivateField {
    private PrivateField() {}

    public static Object of(Object owner, String name) {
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
