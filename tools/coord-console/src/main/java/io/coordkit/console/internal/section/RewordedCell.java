package io.coordkit.console.internal.section;

/**
 * The value of a cell that people read in other words than programs.
 *
 * @param code what the JSON of {@code coordctl} has
 */
public record RewordedCell(String code, String words) {
    @Override
    public String toString() {
        return words;
    }
}
