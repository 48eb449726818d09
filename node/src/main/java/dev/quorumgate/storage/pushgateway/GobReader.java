package dev.quorumgate.storage.pushgateway;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads one value in Go's gob encoding, part by part. The input defines its types first. Their numbers and the order of their fields differ
 * between versions of a program, so the caller asks for fields by name, and the others are skipped. For one thread.
 */
final class GobReader {
    // The numbers of the types that gob itself defines.
    private static final int BOOL = 1;
    private static final int INT = 2;
    private static final int UINT = 3;
    private static final int FLOAT = 4;
    private static final int BYTES = 5;
    private static final int STRING = 6;
    private static final int COMPLEX = 7;

    // A Pushgateway defines about 30 types, with up to 20 fields, and nests its values four deep.
    private static final int TYPES_MAX = 1000;
    private static final int FIELDS_MAX = 200;
    private static final int NAME_BYTES_MAX = 1000;
    private static final int DEPTH_MAX = 32;

    sealed interface Type {}

    record MapType(long key, long element) implements Type {}

    record StructType(List<Field> fields) implements Type {}

    record Field(String name, long type) {}

    /** An array or a slice. */
    record ListType(long element) implements Type {}

    /** A type that encodes itself as bytes, such as a time. */
    record OpaqueType() implements Type {}

    /** Reads the value of a field, or of one entry of a map. */
    interface Part<T> {
        void read(T which) throws IOException;
    }

    private final GobInput in;
    private final Map<Long, Type> types = new HashMap<>();

    GobReader(GobInput in) {
        this.in = in;
    }

    /** Reads the definitions up to the value, which must be a map, and returns its type. The number of its entries follows. */
    MapType beginMap() throws IOException {
        while (true) {
            in.beginMessage();
            long id = in.signed();
            if (id >= 0) {
                MapType map = type(id, MapType.class);
                in.unsigned(); // a value that is no struct is sent like the only field of one
                return map;
            }
            define(-id);
            in.endMessage();
        }
    }

    void map(long type, Part<MapType> entry) throws IOException {
        MapType map = type(type, MapType.class);
        for (long left = in.count(); left > 0; left--) {
            entry.read(map);
        }
    }

    /** Go omits the fields that have their zero value. */
    void struct(long type, Part<Field> field) throws IOException {
        List<Field> fields = type(type, StructType.class).fields();
        numberedFields(fields.size(), number -> field.read(fields.get(number)));
    }

    boolean hasField(long type, String name) throws IOException {
        return type(type, StructType.class).fields().stream()
                .anyMatch(field -> field.name().equals(name));
    }

    /** Reads the length of a string or of a value that encodes itself. Its bytes follow. */
    long length(long type) throws IOException {
        if (type != STRING) {
            type(type, OpaqueType.class);
        }
        return in.count();
    }

    void skip(long type) throws IOException {
        skip(type, 0);
    }

    private void skip(long id, int depth) throws IOException {
        Type type = types.get(id);
        if (depth > DEPTH_MAX) {
            throw in.malformed("values are nested more than " + DEPTH_MAX + " deep");
        } else if (id == BOOL || id == INT || id == UINT || id == FLOAT) {
            in.unsigned();
        } else if (id == COMPLEX) {
            in.unsigned();
            in.unsigned();
        } else if (id == BYTES || id == STRING || type instanceof OpaqueType) {
            in.skipBytes();
        } else if (type instanceof ListType list) {
            for (long left = in.count(); left > 0; left--) {
                skip(list.element(), depth + 1);
            }
        } else if (type instanceof MapType) {
            map(id, map -> {
                skip(map.key(), depth + 1);
                skip(map.element(), depth + 1);
            });
        } else {
            struct(id, field -> skip(field.type(), depth + 1));
        }
    }

    private <T extends Type> T type(long id, Class<T> expected) throws IOException {
        Type type = types.get(id);
        if (!expected.isInstance(type)) {
            throw in.malformed("a value has the unexpected type " + id);
        }
        return expected.cast(type);
    }

    /** A definition is a struct with one field for each kind of type, of which one is set. */
    private void define(long id) throws IOException {
        if (types.size() == TYPES_MAX) {
            throw in.malformed("there are more than " + TYPES_MAX + " types");
        }
        numberedFields(
                7,
                kind -> types.put(
                        id,
                        switch (kind) {
                            case 0, 1 -> new ListType(numbersOfDefinition()[0]);
                            case 2 -> structDefinition();
                            case 3 -> {
                                long[] keyAndElement = numbersOfDefinition();
                                yield new MapType(keyAndElement[0], keyAndElement[1]);
                            }
                            default -> {
                                numbersOfDefinition();
                                yield new OpaqueType();
                            }
                        }));
    }

    /** Reads a definition that has a name and up to two numbers, and returns these. */
    private long[] numbersOfDefinition() throws IOException {
        long[] numbers = new long[2];
        numberedFields(3, number -> {
            if (number == 0) {
                nameAndType();
            } else {
                numbers[number - 1] = in.signed();
            }
        });
        return numbers;
    }

    private StructType structDefinition() throws IOException {
        List<Field> fields = new ArrayList<>();
        numberedFields(2, number -> {
            if (number == 0) {
                nameAndType();
                return;
            }
            long count = in.count();
            if (count > FIELDS_MAX) {
                throw in.malformed("a type has " + count + " fields");
            }
            while (fields.size() < count) {
                fields.add(nameAndType());
            }
        });
        return new StructType(fields);
    }

    /** Reads a field of a struct type. The name and the number of a type have the same form. */
    private Field nameAndType() throws IOException {
        StringBuilder name = new StringBuilder();
        long[] type = {0};
        numberedFields(2, number -> {
            if (number == 1) {
                type[0] = in.signed();
                return;
            }
            long length = in.count();
            if (length > NAME_BYTES_MAX) {
                throw in.malformed("a type has a name of " + length + " bytes");
            }
            name.append(new String(in.bytes((int) length), StandardCharsets.UTF_8));
        });
        return new Field(name.toString(), type[0]);
    }

    /** Each field follows its distance from the one before, and 0 ends them. */
    private void numberedFields(int count, Part<Integer> field) throws IOException {
        int number = -1;
        for (long distance = in.unsigned(); distance != 0; distance = in.unsigned()) {
            if (distance < 0 || distance >= count - number) {
                throw in.malformed("a value has more fields than its type");
            }
            number += (int) distance;
            field.read(number);
        }
    }
}
