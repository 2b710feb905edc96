package io.coordkit.id.sql;

import io.coordkit.id.IdUnavailableException;

/**
 * Thrown if a row was written with other settings than those of this client. If the client used the row, the same IDs
 * could be allocated twice.
 */
final class SettingsMismatchException extends IdUnavailableException {
    private static final long serialVersionUID = 1L;

    SettingsMismatchException(String tag, String detail) {
        super(tag, detail, null, true);
    }
}
