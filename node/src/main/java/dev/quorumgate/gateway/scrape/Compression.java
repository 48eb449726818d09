package dev.quorumgate.gateway.scrape;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.io.OutputStream;

/** The compression of an answer. */
public enum Compression {
    IDENTITY {
        @Override
        ResponseSink sink(OutputStream out) {
            return new ResponseSink(out);
        }
    },
    GZIP {
        @Override
        ResponseSink sink(OutputStream out) throws IOException {
            return new GzipSink(out);
        }
    },
    ZSTD {
        @Override
        public boolean isAvailable() {
            return Zstd.LOADED;
        }

        @Override
        ResponseSink sink(OutputStream out) {
            return new ZstdSink(out);
        }
    };

    /** Returns whether this machine supports it. The native library may be missing. */
    public boolean isAvailable() {
        return true;
    }

    abstract ResponseSink sink(OutputStream out) throws IOException;

    /** Loaded for the first scraper that needs it, because few do. */
    private static final class Zstd {
        static final boolean LOADED = load();

        private static boolean load() {
            try {
                Native.load();
                return Native.isLoaded();
            } catch (UnsatisfiedLinkError | ExceptionInInitializerError e) {
                return false; // no library for this machine, or no directory for it; gzip is used instead
            }
        }
    }
}
