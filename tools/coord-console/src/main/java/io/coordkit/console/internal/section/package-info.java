/**
 * What all sections consist of: queries, pages, rows, details and actions. Not for applications: these classes may
 * change in any release.
 */
@NullMarked
package io.coordkit.console.internal.section;

import org.jspecify.annotations.NullMarked;
