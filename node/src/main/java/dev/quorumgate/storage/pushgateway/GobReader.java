package dev.quorumgate.storage.pushgateway;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A streaming reader for one value in Go's gob encoding. The input starts with its type definitions. Type IDs and field
 * order differ between versions of the writing program, so the caller selects fields by name and skips the rest. Not
 * thread-safe.
 *
 * <p>We implement it ourselves, because Java has no maintained library for Go's gob encoding.
 */
final class GobReader {
    // The IDs of gob's predefined types.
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

    record MapType(long keyType, long elementType) implements Type {}

    record StructType(List<Field> fields) implements Type {}

    record Field(String name, long type) {}

    /** A Go array or slice type. */
    record ListType(long elementType) implements Type {}

    /** A Go type with a custom binary encoding, such as {@code time.Time}. */
    record OpaqueType() implements Type {}

    /** A callback that consumes one struct field or map entry from the input. */
    interface ValueReader<T> {
        void read(T descriptor) throws IOException;
    }

    private final GobInput in;
    private final Map<Long, Type> types = new HashMap<>();

    GobReader(GobInput in) {
        this.in = in;
    }

    /**
     * Reads the type definitions, and returns the type of the top-level value, which must be a map. Leaves the input at
     * the map's entry count.
     */
    MapType beginMap() throws IOException {
        while (true) {
            in.beginMessage();
            long id = in.readSigned();
            if (id >= 0) {
                MapType map = requireType(id, MapType.class);
                in.readUnsigned(); // a non-struct value is encoded as a struct's only field
                return map;
            }
            readTypeDefinition(-id);
            in.endMessage();
        }
    }

    void readMap(long type, ValueReader<MapType> entryReader) throws IOException {
        MapType map = requireType(type, MapType.class);
        for (long remaining = in.readCount(); remaining > 0; remaining--) {
            entryReader.read(map);
        }
    }

    /** Reads a struct, invoking the callback for each encoded field. Go omits fields that have their zero value. */
    void readStruct(long type, ValueReader<Field> fieldReader) throws IOException {
        List<Field> fields = requireType(type, StructType.class).fields();
        forEachField(fields.size(), number -> fieldReader.read(fields.get(number)));
    }

    boolean hasField(long type, String name) throws IOException {
        return requireType(type, StructType.class).fields().stream()
                .anyMatch(field -> field.name().equals(name));
    }

    /** Reads the length of a string or a custom-encoded value, and leaves the input at the value's first byte. */
    long readLength(long type) throws IOException {
        if (type != STRING) {
            requireType(type, OpaqueType.class);
        }
        return in.readCount();
    }

    void skip(long type) throws IOException {
        skip(type, 0);
    }

    private void skip(long id, int depth) throws IOException {
        Type type = types.get(id);
        if (depth > DEPTH_MAX) {
            throw in.malformedInputError("values are nested more than " + DEPTH_MAX + " deep");
        } else if (id == BOOL || id == INT || id == UINT || id == FLOAT) {
            in.readUnsigned();
        } else if (id == COMPLEX) {
            in.readUnsigned();
            in.readUnsigned();
        } else if (id == BYTES || id == STRING || type instanceof OpaqueType) {
            in.skipBytes();
        } else if (type instanceof ListType list) {
            for (long remaining = in.readCount(); remaining > 0; remaining--) {
                skip(list.elementType(), depth + 1);
            }
        } else if (type instanceof MapType) {
            readMap(id, map -> {
                skip(map.keyType(), depth + 1);
                skip(map.elementType(), depth + 1);
            });
        } else {
            readStruct(id, field -> skip(field.type(), depth + 1));
        }
    }

    private <T extends Type> T requireType(long id, Class<T> expected) throws IOException {
        Type type = types.get(id);
        if (!expected.isInstance(type)) {
            throw in.malformedInputError("a value has the unexpected type " + id);
        }
        return expected.cast(type);
    }

    /**
     * Reads and registers a type definition. A definition is a struct with one field per kind of type, of which exactly
     * one is set.
     */
    private void readTypeDefinition(long id) throws IOException {
        if (types.size() == TYPES_MAX) {
            throw in.malformedInputError("there are more than " + TYPES_MAX + " types");
        }
        forEachField(
                7,
                kind -> types.put(
                        id,
                        switch (kind) {
                            case 0, 1 -> new ListType(readTypeParameters()[0]);
                            case 2 -> readStructDefinition();
                            case 3 -> {
                                long[] keyAndElement = readTypeParameters();
                                yield new MapType(keyAndElement[0], keyAndElement[1]);
                            }
                            default -> {
                                readTypeParameters();
                                yield new OpaqueType();
                            }
                        }));
    }

    /**
     * Reads a non-struct type definition, and returns the up to two integers that follow its name, such as a map's key
     * and element type IDs.
     */
    private long[] readTypeParameters() throws IOException {
        long[] numbers = new long[2];
        forEachField(3, number -> {
            if (number == 0) {
                readNameAndType();
            } else {
                numbers[number - 1] = in.readSigned();
            }
        });
        return numbers;
    }

    private StructType readStructDefinition() throws IOException {
        List<Field> fields = new ArrayList<>();
        forEachField(2, number -> {
            if (number == 0) {
                readNameAndType();
                return;
            }
            long count = in.readCount();
            if (count > FIELDS_MAX) {
                throw in.malformedInputError("a type has " + count + " fields");
            }
            while (fields.size() < count) {
                fields.add(readNameAndType());
            }
        });
        return new StructType(fields);
    }

    /**
     * Reads a name and a type ID. Gob uses this pair both for a struct field and for the header of a type definition.
     */
    private Field readNameAndType() throws IOException {
        StringBuilder name = new StringBuilder();
        long[] type = {0};
        forEachField(2, number -> {
            if (number == 1) {
                type[0] = in.readSigned();
                return;
            }
            long length = in.readCount();
            if (length > NAME_BYTES_MAX) {
                throw in.malformedInputError("a type has a name of " + length + " bytes");
            }
            name.append(new String(in.readBytes((int) length), StandardCharsets.UTF_8));
        });
        return new Field(name.toString(), type[0]);
    }

    /**
     * Invokes the callback with the number of each encoded struct field. Field numbers are delta-encoded, and a delta
     * of 0 ends the struct.
     */
    private void forEachField(int count, ValueReader<Integer> fieldReader) throws IOException {
        int number = -1;
        for (long delta = in.readUnsigned(); delta != 0; delta = in.readUnsigned()) {
            if (delta < 0 || delta >= count - number) {
                throw in.malformedInputError("a value has more fields than its type");
            }
            number += (int) delta;
            fieldReader.read(number);
        }
    }
}
