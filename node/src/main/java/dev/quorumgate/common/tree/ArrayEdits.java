package dev.quorumgate.common.tree;

import java.util.Arrays;
import java.util.BitSet;

/** Copy-on-write array operations. Each method returns a new array and leaves its arguments unchanged. */
final class ArrayEdits {
    private ArrayEdits() {}

    static <T> T[] insert(T[] array, int position, T element) {
        T[] copy = Arrays.copyOf(array, array.length + 1);
        System.arraycopy(array, position, copy, position + 1, array.length - position);
        copy[position] = element;
        return copy;
    }

    static <T> T[] remove(T[] array, int position) {
        T[] copy = Arrays.copyOf(array, array.length - 1);
        System.arraycopy(array, position + 1, copy, position, copy.length - position);
        return copy;
    }

    /**
     * Returns a copy of the array with one element replaced. Avoids {@code clone}, which is a slow call into the JVM
     * until the optimizing JIT compiler replaces the call.
     */
    static Object[] replace(Object[] array, int position, Object element) {
        Object[] copy = new Object[array.length];
        System.arraycopy(array, 0, copy, 0, array.length);
        copy[position] = element;
        return copy;
    }

    static Object[] select(Object[] array, BitSet positions) {
        Object[] selected = new Object[positions.cardinality()];
        for (int i = 0, position = -1; i < selected.length; i++) {
            position = positions.nextSetBit(position + 1);
            selected[i] = array[position];
        }
        return selected;
    }

    static <T> T[] concat(T[] first, T[] second) {
        T[] result = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, result, first.length, second.length);
        return result;
    }
}
