package dev.quorumgate.cluster.raft.ratis;

import java.lang.reflect.Field;

/** Uses reflection to read or write Ratis fields that have no accessor. */
public final class PrivateField {
    private PrivateField() {}

    public static Object of(Object owner, String name) {
        try {
            return field(owner.getClass(), name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw missing(owner.getClass(), name, e);
        }
    }

    /** Sets the named field, which {@code type} declares, on {@code owner}. */
    public static void set(Class<?> type, Object owner, String name, Object value) {
        try {
            field(type, name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw missing(type, name, e);
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException missing(Class<?> type, String name, Exception cause) {
        return new IllegalStateException("this version of Ratis has no field '" + name + "' in " + type, cause);
    }
}
