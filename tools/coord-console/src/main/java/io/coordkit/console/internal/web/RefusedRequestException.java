package io.coordkit.console.internal.web;

/** Ends a request with an HTTP status and a message for the operator. */
final class RefusedRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    RefusedRequestException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    String text() {
        return String.valueOf(getMessage());
    }

    ConsoleResponse answer() {
        return ConsoleResponse.error(status, text());
    }
}
