package io.coordkit.ctl;

import io.coordkit.console.internal.id.IdSections;
import io.coordkit.console.internal.section.Section;
import java.util.List;
import java.util.function.Function;

/** The sections that {@code coordctl console} shows. */
final class ConsoleSections {
    /** Each entry opens the sections of one subject. It returns none if the application has no settings for them. */
    static final List<Function<CommandContext, List<? extends Section>>> ALL = List.of(
            // One entry for each subject, in the order of the page.
            TxnStores::sections,
            ParticipantDatabase::sections,
            AdminDatabase::sections,
            call -> call.application().has("locks") ? List.of(LockNameOptions.section(call)) : List.of(),
            call -> IdSections.of(IdCommand.views(call)));

    private ConsoleSections() {}
}
