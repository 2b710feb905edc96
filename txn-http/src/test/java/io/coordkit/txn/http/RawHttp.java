package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** HTTP messages as text, with one character for each byte. */
final class RawHttp {
    private RawHttp() {}

    /** Returns a message with its length. The lines of the head are separated by line feeds. */
    static String message(String head, String body) {
        return head(head.strip() + "\ncontent-length: " + body.length()) + body;
    }

    static String head(String lines) {
        return lines.strip().replace("\n", "\r\n") + "\r\n\r\n";
    }

    /** Returns the value of a header; empty if it is missing. */
    static String header(String message, String name) {
        Matcher found = Pattern.compile("(?i)\r\n" + name + ": ([^\r]*)").matcher(message);
        return found.find() ? found.group(1) : "";
    }

    static Socket connect(URI url) throws IOException {
        Socket socket = new Socket(url.getHost(), url.getPort());
        socket.setSoTimeout((int) Calls.MAX_WAIT.toMillis());
        return socket;
    }

    /** Sends a request on a new connection, and returns the answer. */
    static String exchange(URI url, String request) throws IOException {
        try (Socket socket = connect(url)) {
            write(socket, request);
            return read(new BufferedInputStream(socket.getInputStream()));
        }
    }

    static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    static String read(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("The connection is closed");
            }
            head.append((char) next);
        }
        String length = header(head.toString(), "content-length");
        return head + new String(in.readNBytes(length.isEmpty() ? 0 : Integer.parseInt(length)), ISO_8859_1);
    }
}
