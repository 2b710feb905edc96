package io.coordkit.testkit.lock.late;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** Divides the bytes of a connection into messages. */
enum MessageFraming {
    /** A message is all that has arrived. Clients usually write each request at once. */
    BYTES {
        @Override
        void readRest(InputStream in, ByteArrayOutputStream message) throws IOException {
            message.writeBytes(in.readNBytes(in.available()));
        }
    },

    /** A message is one command of Redis: an array of strings, each of which begins with its length. */
    REDIS_COMMANDS {
        @Override
        void readRest(InputStream in, ByteArrayOutputStream message) throws IOException {
            for (int strings = readNumber(in, message); strings > 0; strings--) {
                message.writeBytes(in.readNBytes(readNumber(in, message) + "\r\n".length()));
            }
        }
    };

    /** Waits for the next message. Returns no bytes at the end of the connection. */
    byte[] next(InputStream in) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        int first = in.read();
        if (first >= 0) {
            message.write(first);
            readRest(in, message);
        }
        return message.toByteArray();
    }

    /** Adds what follows the first byte of a message. */
    abstract void readRest(InputStream in, ByteArrayOutputStream message) throws IOException;

    /** Adds the rest of a line to the message, and returns the number in that line. */
    private static int readNumber(InputStream in, ByteArrayOutputStream message) throws IOException {
        int number = 0;
        int next;
        do {
            next = in.read();
            if (next < 0) {
                throw new EOFException("The connection ended within a command");
            }
            message.write(next);
            number = next >= '0' && next <= '9' ? number * 10 + next - '0' : number;
        } while (next != '\n');
        return number;
    }
}
