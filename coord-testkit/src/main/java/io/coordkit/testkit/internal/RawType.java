package io.coordkit.testkit.internal;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;

/** The type of a participant whose request is plain bytes, and whose try has no result. */
public final class RawType {
    private RawType() {}

    public static ParticipantType<byte[], Void> raw(String name) {
        return ParticipantType.of(name, Codec.bytes());
    }
}
