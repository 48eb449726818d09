package dev.quorumgate.cluster.raft.ratis;

import java.lang.reflect.Field;

/** Uses reflection to access Ratis fields that have no accessor. */
public final class PrivateField {
    private PrivateField() {}

    public static Object get(Object owner, String name) {
        return get(owner.getClass(), owner, name);
    }

    /** Returns the named field, which {@code type} declares, of {@code owner}. */
    public static Object get(Class<?> type, Object owner, String name) {
        try {
            return find(type, name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw missingField(type, name, e);
        }
    }

    /** Sets a field, which must not be final: Java warns of such changes from version 26 on, and will forbid them. */
    public static void set(Object owner, String name, Object value) {
        try {
            find(owner.getClass(), name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw missingField(owner.getClass(), name, e);
        }
    }

    private static Field find(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException missingField(Class<?> type, String name, Exception cause) {
        return new IllegalStateException("this version of Ratis has no field '" + name + "' in " + type, cause);
    }
}
