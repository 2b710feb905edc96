/**
 * The transaction log in files. Not for use by other projects.
 *
 * <p>Each file grows to 16 MiB. It begins with a header: a fixed text, the version of the format, the file's number and a
 * checksum. Its first frame names the previous file, that file's valid length, and the oldest file that is still needed.
 * So a start notices if a file is missing or too short.
 *
 * <p>A start ignores incomplete last frames, unless a later frame reports them as on disk. Complete last frames may not
 * be on disk yet, so the start writes them to a new file before the log answers.
 *
 * <p>The record that a transaction has finished is not forced to disk until a later write is. If a crash loses that
 * record, the coordinator sends the confirms or cancels again, which does no harm.
 */
@NullMarked
package io.coordkit.txn.core.internal.files;

import org.jspecify.annotations.NullMarked;
