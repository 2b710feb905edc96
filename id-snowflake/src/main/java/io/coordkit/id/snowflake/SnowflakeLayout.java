package io.coordkit.id.snowflake;

import io.coordkit.internal.logging.LogText;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of an ID and their numbers of bits. From the highest bit down, these parts are time, datacenter, machine
 * and sequence number. Datacenter and machine together are the worker ID. Immutable.
 *
 * @param unit the unit of time, a millisecond or a second
 * @param timeBits the number of bits for the time; more bits allow IDs to be issued for more years
 * @param datacenterBits the number of high bits in the worker ID that identify the datacenter, or 0
 * @param machineBits the number of other bits in the worker ID
 * @param sequenceBits the number of bits for the sequence number, which distinguishes IDs with the same time and worker
 *     ID
 */
public record SnowflakeLayout(Duration unit, int timeBits, int datacenterBits, int machineBits, int sequenceBits) {
    private static final Duration MILLI = Duration.ofMillis(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Pattern FORM = Pattern.compile("(\\d{1,2})/(?:(\\d{1,2})/)?(\\d{1,2})/(\\d{1,2})(s?)");
    private static final int MAX_BITS = 63;
    private static final int MAX_WORKER_BITS = 30;
    private static final int MAX_POSITION_BITS = 62;

    /**
     * 41 bits for the time, 10 for the worker and 12 for the sequence number. The time is in milliseconds and lasts for
     * 69 years. There are 1,024 workers, each with 4,096 IDs per millisecond.
     */
    public static final SnowflakeLayout DEFAULT = new SnowflakeLayout(MILLI, 41, 0, 10, 12);
    /**
     * 41 bits for the time, 5 for the datacenter, 5 for the machine and 12 for the sequence number. This is Twitter's
     * original layout. It differs from the default only in that workers are divided into 32 datacenters of 32 machines
     * each.
     */
    public static final SnowflakeLayout TWITTER = new SnowflakeLayout(MILLI, 41, 5, 5, 12);
    /**
     * 28 bits for the time, 22 for the worker and 13 for the sequence number. The time is in seconds and lasts for 8.5
     * years. There are 4,194,304 workers, each with 8,192 IDs per second.
     */
    public static final SnowflakeLayout SECONDS = new SnowflakeLayout(SECOND, 28, 0, 22, 13);
    /**
     * 41 bits for the time, 5 for the worker and 7 for the sequence number. These are 53 bits, so IDs fit into a
     * JavaScript number. There are 32 workers, each with 128 IDs per millisecond.
     */
    public static final SnowflakeLayout JAVASCRIPT = new SnowflakeLayout(MILLI, 41, 0, 5, 7);

    public SnowflakeLayout {
        if (!unit.equals(MILLI) && !unit.equals(SECOND)) {
            throw new IllegalArgumentException("unit must be " + MILLI + " or " + SECOND + ", was " + unit);
        }
        int bits = timeBits + datacenterBits + machineBits + sequenceBits;
        if (timeBits < 20 || datacenterBits < 0 || machineBits < 1 || sequenceBits < 1 || bits > MAX_BITS) {
            throw new IllegalArgumentException(
                    "layout must have at least 20 bits of time, 1 of machine and 1 of sequence,"
                            + " and at most " + MAX_BITS + " in all, was " + timeBits + "/" + datacenterBits + "/"
                            + machineBits + "/"
                            + sequenceBits);
        }
        if (datacenterBits + machineBits > MAX_WORKER_BITS || timeBits + sequenceBits > MAX_POSITION_BITS) {
            throw new IllegalArgumentException("layout must have at most " + MAX_WORKER_BITS + " bits of worker, and "
                    + MAX_POSITION_BITS + " of time and sequence together, was " + timeBits + "/" + datacenterBits + "/"
                    + machineBits + "/" + sequenceBits);
        }
        // Nanoseconds since the epoch must fit into 63 bits.
        int mostTimeBits = unit.equals(MILLI) ? 43 : 33;
        if (timeBits > mostTimeBits) {
            throw new IllegalArgumentException("timeBits must be at most " + mostTimeBits + ", was " + timeBits);
        }
    }

    /**
     * Parses a layout. The text is either a name ({@code default}, {@code twitter}, {@code seconds} or
     * {@code javascript}) or the numbers of bits, such as {@code 41/10/12} or {@code 41/5/5/12}. If an {@code s}
     * follows the last number, as in {@code 28/22/13s}, the time is in seconds instead of milliseconds.
     *
     * @throws IllegalArgumentException if the text has neither form
     */
    public static SnowflakeLayout parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "default" -> DEFAULT;
            case "twitter" -> TWITTER;
            case "seconds" -> SECONDS;
            case "javascript" -> JAVASCRIPT;
            default -> parseBits(text);
        };
    }

    private static SnowflakeLayout parseBits(String text) {
        Matcher bits = FORM.matcher(text);
        if (!bits.matches()) {
            throw new IllegalArgumentException("layout must be default, twitter, seconds, javascript, or bits such as"
                    + " 41/10/12, 41/5/5/12 or 28/22/13s, was '" + LogText.excerpt(text) + "'");
        }
        return new SnowflakeLayout(
                bits.group(5).isEmpty() ? MILLI : SECOND,
                Integer.parseInt(bits.group(1)),
                bits.group(2) == null ? 0 : Integer.parseInt(bits.group(2)),
                Integer.parseInt(bits.group(3)),
                Integer.parseInt(bits.group(4)));
    }

    /** The number of possible worker IDs. */
    public int workers() {
        return 1 << workerBits();
    }

    /**
     * Returns the worker ID of a machine in a datacenter.
     *
     * @throws IllegalArgumentException if the datacenter or the machine needs more bits than the layout has for it
     */
    public int worker(int datacenter, int machine) {
        if (datacenter < 0 || datacenter >= 1 << datacenterBits || machine < 0 || machine >= 1 << machineBits) {
            throw new IllegalArgumentException("datacenter must be below " + (1 << datacenterBits)
                    + " and machine below " + (1 << machineBits) + ", were " + datacenter + " and " + machine);
        }
        return datacenter << machineBits | machine;
    }

    /**
     * The numbers of bits, for example {@code 41/5/5/12}. If the time is in seconds, an {@code s} follows:
     * {@code 28/22/13s}.
     */
    @Override
    public String toString() {
        return timeBits + "/" + (datacenterBits == 0 ? "" : datacenterBits + "/") + machineBits + "/" + sequenceBits
                + (unit.equals(MILLI) ? "" : "s");
    }

    // A "position" is an ID without its worker ID: the time and the sequence number. "Units" are times in units of
    // the layout since the epoch.

    int workerBits() {
        return datacenterBits + machineBits;
    }

    long sequenceMask() {
        return (1L << sequenceBits) - 1;
    }

    /** The last time unit that fits into an ID. */
    long lastUnit() {
        return (1L << timeBits) - 1;
    }

    long position(long units, long sequence) {
        return units << sequenceBits | sequence;
    }

    /** The last position in a time unit. */
    long endOf(long units) {
        return units << sequenceBits | sequenceMask();
    }

    long units(long position) {
        return position >> sequenceBits;
    }

    boolean endsUnit(long position) {
        return (position & sequenceMask()) == sequenceMask();
    }

    /**
     * The last position if a caller claims up to {@code wanted} positions from {@code first} on. All are in the same
     * time unit.
     */
    long lastOf(long first, int wanted) {
        return Math.min(first + wanted - 1, first | sequenceMask());
    }

    long id(long position, int worker) {
        return units(position) << (workerBits() + sequenceBits)
                | (long) worker << sequenceBits
                | (position & sequenceMask());
    }

    long unitsOfId(long id) {
        return id >>> (workerBits() + sequenceBits);
    }

    int workerOfId(long id) {
        return (int) (id >>> sequenceBits & (1L << workerBits()) - 1);
    }
}
