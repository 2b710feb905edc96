package io.coordkit.txn.http;

import io.coordkit.txn.spi.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where a transaction waits until a process is killed. Each point has a transaction of its own, so one kill hits all
 * points.
 *
 * @param branches the IDs of the branches whose calls wait, one character each
 */
record KillPoint(boolean paid, Operation operation, String branches, Moment moment) {
    enum Moment {
        NOT_DELIVERED,
        INSIDE_STEP,
        NOT_ANSWERED
    }

    static List<KillPoint> all(Moment... moments) {
        List<KillPoint> points = new ArrayList<>();
        for (Moment moment : moments) {
            for (String branches : List.of("1", "2", "12")) {
                points.add(new KillPoint(true, Operation.CONFIRM, branches, moment));
            }
            points.add(new KillPoint(true, Operation.TRY, "1", moment));
            points.add(new KillPoint(true, Operation.TRY, "2", moment));
            points.add(new KillPoint(false, Operation.CANCEL, "1", moment));
            if (moment != Moment.INSIDE_STEP) {
                points.add(new KillPoint(false, Operation.TRY, "2", moment));
            }
        }
        return points;
    }

    String gid() {
        return String.join("/", paid ? "paid" : Shop.UNPAID, operation.name(), branches, moment.name());
    }

    /** Whether this call must wait at this moment. */
    static boolean isAt(String gid, String operation, String branch, Moment moment) {
        String[] parts = gid.split("/", -1);
        return parts[1].equalsIgnoreCase(operation) && parts[2].contains(branch) && parts[3].equals(moment.name());
    }

    /** Names the calls that wait at this point. */
    Stream<String> calls() {
        return branches.chars().mapToObj(branch -> gid() + " " + (char) branch);
    }
}
