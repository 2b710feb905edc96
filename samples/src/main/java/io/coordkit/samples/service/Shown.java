package io.coordkit.samples.service;

/** Formats text from users for messages. */
public final class Shown {
    private static final int MAX_LENGTH = 60;

    private Shown() {}

    /** Returns the text in quotes, in one line, and shortened if it is long. */
    public static String quoted(String text) {
        String start = text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "...";
        return "'" + start.replaceAll("[\\p{Cntrl}\u2028\u2029]", " ") + "'";
    }
}
