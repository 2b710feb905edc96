package io.coordkit.txn.core.internal.files;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** The files of one transaction log, in one directory. Used by one thread at a time, which is never interrupted. */
public interface LogDisk extends Closeable {

    /** The path of the files, for messages. */
    String location();

    /** The names of all files except the lock file. */
    List<String> files() throws IOException;

    /** The content of a file. */
    byte[] read(String file) throws IOException;

    /** Creates an empty file. */
    Appender create(String file) throws IOException;

    /** Removes a file. */
    void delete(String file) throws IOException;

    /** Makes sure that the names of the files are on disk, and returns then. */
    void forceNames() throws IOException;

    /** A file that bytes are appended to. */
    interface Appender extends Closeable {
        /** Appends these bytes. If this fails, some of them may have been appended. */
        void write(byte[] bytes) throws IOException;

        /**
         * Writes all appended bytes to disk, and returns when they are there. If this fails, it is unknown which bytes
         * are on disk. Another call does not help. An operating system may drop data that it could not write, and
         * report success the next time.
         */
        void force() throws IOException;
    }
}
