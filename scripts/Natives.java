import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Selects the native libraries of one platform from a directory of jars:
 * {@code java Natives.java strip|unpack linux-x86_64 FROM TO}.
 *
 * <p>{@code strip} copies the jars without the libraries of other platforms. All else stays as it is, in its order, so
 * that the same jar gives the same bytes. {@code unpack} writes the libraries as files, which the launcher passes to
 * Java.
 */
final class Natives {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|dylib|jnilib)(\\.\\d+)*");

    /** How the libraries that we ship name theirs for glibc: RocksDB, zstd-jni, snappy-java, Netty. */
    private static final Map<String, Pattern> OF_PLATFORM = Map.of(
            "linux-x86_64",
                    Pattern.compile(".*(-linux64\\.so|linux/amd64/.*|/Linux/x86_64/.*|(linux|epoll)_x86_64\\.so)"),
            "linux-aarch64",
                    Pattern.compile(
                            ".*(-linux-aarch64\\.so|linux/aarch64/.*|/Linux/aarch64/.*|(linux|epoll)_aarch_64\\.so)"));

    private Natives() {}

    public static void main(String[] arguments) throws IOException {
        Pattern wanted = OF_PLATFORM.get(arguments[1]);
        if (wanted == null) {
            System.err.println("unknown platform '" + arguments[1] + "'; known are " + OF_PLATFORM.keySet());
            System.exit(2);
        }
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(arguments[2]), "*.jar")) {
            for (Path jar : jars) {
                Path to = Path.of(arguments[3]).resolve(jar.getFileName());
                if (arguments[0].equals("unpack")) {
                    unpack(jar, wanted, Path.of(arguments[3]));
                } else if (hasNatives(jar)) {
                    strip(jar, wanted, to);
                } else {
                    Files.copy(jar, to);
                }
            }
        }
    }

    private static void unpack(Path from, Pattern wanted, Path folder) throws IOException {
        try (ZipFile jar = new ZipFile(from.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String name = entry.getName();
                if (isNative(entry) && wanted.matcher(name).matches()) {
                    Path file = folder.resolve(Path.of(name).getFileName());
                    Files.copy(jar.getInputStream(entry), file, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    private static boolean hasNatives(Path jar) throws IOException {
        try (ZipFile file = new ZipFile(jar.toFile())) {
            return file.stream().anyMatch(Natives::isNative);
        }
    }

    private static boolean isNative(ZipEntry entry) {
        return NATIVE.matcher(entry.getName()).matches();
    }

    private static void strip(Path from, Pattern wanted, Path to) throws IOException {
        int kept = 0;
        try (ZipFile jar = new ZipFile(from.toFile());
                ZipOutputStream stripped = new ZipOutputStream(Files.newOutputStream(to))) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                boolean isWanted = wanted.matcher(entry.getName()).matches();
                if (isWanted || !isNative(entry)) {
                    kept += isWanted ? 1 : 0;
                    copy(jar, entry, stripped);
                }
            }
        }
        // A library that renames its files must not leave us with a package that runs nowhere.
        if (kept == 0) {
            System.err.println(from + " has native libraries, and none for the platform that is wanted");
            System.exit(1);
        }
    }

    private static void copy(ZipFile jar, ZipEntry entry, ZipOutputStream to) throws IOException {
        ZipEntry copy = new ZipEntry(entry.getName());
        copy.setTimeLocal(entry.getTimeLocal());
        to.putNextEntry(copy);
        try (InputStream bytes = jar.getInputStream(entry)) {
            bytes.transferTo(to);
        }
        to.closeEntry();
    }
}
