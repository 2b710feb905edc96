package io.coordkit.console.internal.section;

import java.util.List;

/**
 * Some rows of a {@link Section}.
 *
 * @param next where the next page begins; empty after the last page. A page without rows need not be the last one
 */
public record SectionPage(List<SectionRow> rows, String next) {}
