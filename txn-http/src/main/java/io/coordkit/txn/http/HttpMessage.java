package io.coordkit.txn.http;

import java.util.Map;

/**
 * The headers and the body of a request or an answer.
 *
 * @param headers by their names in lower case
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and its body is never changed
record HttpMessage(Map<String, String> headers, byte[] body) {

    /** Returns the value of a header; empty if it is missing. */
    String header(String name) {
        return headers.getOrDefault(name, "");
    }

    /** Leaves the headers out, because they may contain a secret. */
    @Override
    public String toString() {
        return "Message[" + body.length + " bytes]";
    }
}
