package dev.quorumgate.gateway.scrape;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.io.OutputStream;

/** The compression algorithm of a scrape response. */
public enum Compression {
    IDENTITY {
        @Override
        ResponseSink newSink(OutputStream out) {
            return new ResponseSink(out);
        }
    },
    GZIP {
        @Override
        ResponseSink newSink(OutputStream out) throws IOException {
            return new GzipSink(out);
        }
    },
    ZSTD {
        @Override
        public boolean isAvailable() {
            return ZstdLoader.LOADED;
        }

        @Override
        ResponseSink newSink(OutputStream out) {
            return new ZstdSink(out);
        }
    };

    /** Returns whether this algorithm can be used on this machine, which may lack the native library. */
    public boolean isAvailable() {
        return true;
    }

    abstract ResponseSink newSink(OutputStream out) throws IOException;

    /** Loads the native zstd library lazily, because few scrapers need it. */
    private static final class ZstdLoader {
        static final boolean LOADED = load();

        private static boolean load() {
            try {
                Native.load();
                return Native.isLoaded();
            } catch (UnsatisfiedLinkError | ExceptionInInitializerError e) {
                return false; // no library for this platform, or nowhere to unpack it; gzip is used instead
            }
        }
    }
}
