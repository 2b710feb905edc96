package io.coordkit.txn.internal;

import io.coordkit.txn.BranchAdmin;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** A part of an application through which the console finds the participants of this process. */
public interface BranchAdmins {
    /**
     * How many branches to read at once in a search. The database sorts all open branches for each call of
     * {@link BranchAdmin#list}, so a small page takes as long as a large one.
     */
    int SEARCH_PAGE = 10_000;

    List<BranchAdmin> branchAdmins();

    /** Returns those of all components that have some, each once. */
    static List<BranchAdmin> of(Collection<?> parts) {
        return parts.stream()
                .flatMap(part -> part instanceof BranchAdmins owner ? owner.branchAdmins().stream() : Stream.empty())
                .distinct()
                .toList();
    }
}
