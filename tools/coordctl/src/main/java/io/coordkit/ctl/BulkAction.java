package io.coordkit.ctl;

import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/** Carries out one action on many rows. A rejected row does not stop the others. Methods return the worst exit code. */
record BulkAction(CommandContext call, Section section, String action, String reason) {
    static final String NO_REASON = "no reason given";

    int of(List<String> keys) throws InterruptedException {
        int worst = ExitCode.DONE;
        for (String key : new LinkedHashSet<>(keys)) {
            worst = Math.max(worst, call.printer().act(section, call.order(action, key, reason)));
        }
        return worst;
    }

    /** Acts on the rows that need attention and fit the filters, page by page. */
    int ofAll(Map<String, String> filters) throws InterruptedException {
        Map<String, String> all = new HashMap<>(filters);
        all.put("state", "attention");
        int worst = ExitCode.DONE;
        long count = 0;
        String after = "";
        do {
            SectionPage page = section.list(new SectionQuery(all, after, SectionQuery.MAX_ROWS));
            for (SectionRow row : page.rows()) {
                ActionRequest order = new ActionRequest(action, row.key(), row.seen(), call.operator(), reason);
                worst = Math.max(worst, call.printer().act(section, order));
            }
            count += page.rows().size();
            after = page.next();
        } while (!after.isEmpty());
        call.message(section.title() + " that needed attention: " + count);
        return worst;
    }
}
