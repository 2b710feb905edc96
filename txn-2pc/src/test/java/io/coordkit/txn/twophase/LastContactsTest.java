package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.twophase.internal.database.BranchName;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LastContactsTest {
    private static final BranchName ENDED_ELSEWHERE = new BranchName("gid-1", "1");
    private static final BranchName OPEN = new BranchName("gid-2", "1");

    @Test
    void onlyOldBranches_areForgotten() {
        AtomicLong clock = new AtomicLong();
        LastContacts contacts = new LastContacts(clock::get, Duration.ofNanos(100));
        contacts.add(ENDED_ELSEWHERE);
        clock.set(50);
        contacts.add(OPEN);
        clock.set(101);
        contacts.removeOld();
        assertThat(contacts.since(OPEN)).isEqualTo(Duration.ofNanos(51));
        assertThat(contacts.since(ENDED_ELSEWHERE)).as("unknown").isZero();
    }
}
