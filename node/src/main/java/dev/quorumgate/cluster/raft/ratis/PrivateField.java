package dev.quorumgate.cluster.raft.ratis;

import java.lang.reflect.Field;

/**
 * Uses reflection to read Ratis fields that have no accessor. It writes none, because Java warns of changes to final
 * fields from version 26 on, and will forbid them.
 */
public final class PrivateField {
    private PrivateField() {}

    public static Object get(Object owner, String name) {
        return get(owner.getClass(), owner, name);
    }

    /** Returns the named field, which {@code type} declares, of {@code owner}. */
    public static Object get(Class<?> type, Object owner, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis has no field '" + name + "' in " + type, e);
        }
    }
}
