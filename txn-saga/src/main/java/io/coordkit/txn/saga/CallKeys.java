package io.coordkit.txn.saga;

import io.coordkit.txn.saga.StepNotes.Note;
import java.util.HexFormat;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The names by which other services recognise a duplicate call. They remember these, so the way to compute them never
 * changes. A call gets a new generation when an operator has resolved it as having no effect.
 */
final class CallKeys {
    private CallKeys() {}

    /** The idempotency key of an external call of the current step. The UUID has version 8 (RFC 9562). */
    static String external(SagaRow row, boolean isCompensation) {
        String run = run(row.start.run(), row.note(isCompensation ? Note.COMPENSATION_KEY : Note.ACTION_KEY));
        String hash =
                RegisteredDefinition.hash(run + " " + row.current().name() + (isCompensation ? " COMPENSATE" : " ACT"));
        long high = HexFormat.fromHexDigitsToLong(hash, 0, 16);
        long low = HexFormat.fromHexDigitsToLong(hash, 16, 32);
        return new UUID((high & ~0xf000L) | 0x8000L, (low & (-1L >>> 2)) | Long.MIN_VALUE).toString();
    }

    /** The run under which the participant knows the current step. */
    static String remote(SagaRow row) {
        return run(row.start.run(), row.note(Note.ACTION_KEY));
    }

    /** All runs under which participants may know a saga. */
    static Stream<String> runs(String run, StepNotes notes) {
        return IntStream.rangeClosed(0, notes.max(Note.ACTION_KEY)).mapToObj(generation -> run(run, generation));
    }

    private static String run(String run, int generation) {
        return generation == 0 ? run : run + "-" + generation;
    }
}
