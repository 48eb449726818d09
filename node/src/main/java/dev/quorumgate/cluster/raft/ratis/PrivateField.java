package dev.quorumgate.cluster.raft.ratis;

import java.lang.reflect.Field;

/** Uses reflection to read or write Ratis fields that have no accessor. */
public final class PrivateField {
    private PrivateField() {}

    public static Object get(Object owner, String name) {
        return get(owner.getClass(), owner, name);
    }

    /** Returns the named field, which {@code type} declares, of {@code owner}. */
    public static Object get(Class<?> type, Object owner, String name) {
        try {
            return findField(type, name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw missingFieldException(type, name, e);
        }
    }

    /** Sets the named field, which {@code type} declares, on {@code owner}. */
    public static void set(Class<?> type, Object owner, String name, Object value) {
        try {
            findField(type, name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw missingFieldException(type, name, e);
        }
    }

    private static Field findField(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException missingFieldException(Class<?> type, String name, Exception cause) {
        return new IllegalStateException("this version of Ratis has no field '" + name + "' in " + type, cause);
    }
}
