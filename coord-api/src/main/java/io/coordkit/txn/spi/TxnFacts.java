package io.coordkit.txn.spi;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.internal.TxnNames;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a log stores about a transaction in addition to its decision, such as the cause of an abort. These facts are
 * missing if an earlier version wrote the transaction, or if the log has no room for them. Immutable.
 *
 * @param kind the kind of coordinator that runs the transaction, such as {@code tcc}: up to 16 lower-case letters,
 *     digits and hyphens; empty if unknown
 * @param abortCode why the transaction was aborted; null for a commit or if unknown
 * @param abortParticipant the participant that caused the abort; empty if no participant did
 * @param traceparent identifies the trace in which the transaction began: the value of the W3C header
 *     {@code traceparent}, version 00; empty if there is none. A malformed value is dropped, as the W3C standard
 *     demands
 * @param businessCode the participant's own code for its refusal; empty if there is none
 * @param value what a retry needs to return the value of the committed run: up to {@value #MAX_VALUE} printable ASCII
 *     characters, which only coordinators interpret; empty for an abort or if unknown
 */
public record TxnFacts(
        String kind,
        @Nullable AbortCode abortCode,
        String abortParticipant,
        String traceparent,
        String businessCode,
        String value) {
    /** The longest {@link #value}, in characters. */
    public static final int MAX_VALUE = 1_400;

    private static final Pattern KIND = Pattern.compile("[a-z0-9-]{0,16}");
    private static final Pattern TRACEPARENT =
            Pattern.compile("00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

    /** A stored text with a business code begins with this character; see {@link #storedAbortCode}. */
    private static final String BUSINESS = ":";

    /** The facts of a transaction about which nothing is known. */
    public static final TxnFacts NONE = new TxnFacts("", null, "", ""); // after the patterns, which it needs

    public TxnFacts {
        if (!KIND.matcher(kind).matches()) {
            throw new IllegalArgumentException("kind must be at most 16 lower-case letters, digits and hyphens, was '"
                    + LogText.excerpt(kind) + "'");
        }
        if (!abortParticipant.isEmpty()) {
            TxnNames.participant(abortParticipant);
        }
        if (!businessCode.isEmpty()) {
            TxnNames.businessCode(businessCode);
            if (abortCode != AbortCode.REFUSED) {
                throw new IllegalArgumentException("businessCode must be empty unless abortCode is REFUSED, was '"
                        + LogText.excerpt(businessCode) + "'");
            }
        }
        traceparent = TRACEPARENT.matcher(traceparent).matches() ? traceparent : "";
    }

    /** Creates facts without a value. */
    public TxnFacts(
            String kind,
            @Nullable AbortCode abortCode,
            String abortParticipant,
            String traceparent,
            String businessCode) {
        this(kind, abortCode, abortParticipant, traceparent, businessCode, "");
    }

    /** Creates facts without a business code and a value. */
    public TxnFacts(String kind, @Nullable AbortCode abortCode, String abortParticipant, String traceparent) {
        this(kind, abortCode, abortParticipant, traceparent, "");
    }

    /**
     * Returns the facts for texts that a log has stored.
     *
     * @param abortCode a text from {@link #storedAbortCode}
     */
    public static TxnFacts ofStored(String kind, String abortCode, String abortParticipant, String traceparent) {
        String business = abortCode.startsWith(BUSINESS) ? abortCode.substring(BUSINESS.length()) : "";
        if (TxnNames.isBusinessCode(business)) {
            return new TxnFacts(kind, AbortCode.REFUSED, abortParticipant, traceparent, business);
        }
        return new TxnFacts(
                kind, abortCode.isEmpty() ? null : AbortCode.ofStored(abortCode), abortParticipant, traceparent);
    }

    /**
     * Returns the text that a log stores for the cause of an abort: up to 24 ASCII characters; empty if there is no
     * cause. If the participant gave a business code, the text is a colon and that code. Otherwise, it is the text of
     * the {@link AbortCode}.
     */
    public String storedAbortCode() {
        if (!businessCode.isEmpty()) {
            return BUSINESS + businessCode;
        }
        return abortCode == null ? "" : abortCode.stored();
    }

    /** Returns why the transaction was aborted; empty for a commit or if unknown. */
    public Optional<AbortCause> abortCause() {
        return Optional.ofNullable(abortCode).map(code -> new AbortCause(code, abortParticipant, businessCode));
    }

    /** Returns a copy of these facts with that kind of coordinator. */
    public TxnFacts ofKind(String newKind) {
        return new TxnFacts(newKind, abortCode, abortParticipant, traceparent, businessCode, value);
    }

    /**
     * Returns a copy of these facts with that cause of an abort.
     *
     * @param participant the participant that caused the abort; empty if no participant did
     */
    public TxnFacts abortedBy(AbortCode code, String participant) {
        return new TxnFacts(kind, code, participant, traceparent);
    }

    /** Returns a copy of these facts with that cause of an abort. */
    public TxnFacts abortedBy(AbortCause cause) {
        return new TxnFacts(kind, cause.code(), cause.participant(), traceparent, cause.businessCode());
    }

    /** Returns a copy of these facts for a commit, without a cause of an abort. */
    public TxnFacts committed() {
        return new TxnFacts(kind, null, "", traceparent, "", value);
    }

    /** Returns a copy of these facts with that trace. */
    public TxnFacts tracedBy(String newTraceparent) {
        return new TxnFacts(kind, abortCode, abortParticipant, newTraceparent, businessCode, value);
    }

    /** Returns a copy of these facts with that {@link #value}. */
    public TxnFacts withValue(String newValue) {
        return new TxnFacts(kind, abortCode, abortParticipant, traceparent, businessCode, newValue);
    }
}
