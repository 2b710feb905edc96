package io.coordkit.redis.internal;

import io.coordkit.ConfigurationException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a Redis server reports about itself with the command {@code INFO}. A value is empty if the server did not report
 * it, for example because the user may not run {@code INFO}.
 *
 * @param fields the names and values from the reply
 */
public record RedisInfo(Map<String, String> fields) {
    private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)");
    private static final int MIN_MAJOR = 6;
    private static final int MIN_MINOR = 2;

    public RedisInfo {
        fields = Map.copyOf(fields);
    }

    /** Combines this report with another section of the same server. */
    public RedisInfo with(RedisInfo section) {
        Map<String, String> all = new HashMap<>(fields);
        all.putAll(section.fields);
        return new RedisInfo(all);
    }

    /** Parses one or several replies of {@code INFO}, which have one {@code name:value} per line. */
    public static RedisInfo parse(String... replies) {
        Map<String, String> fields = new HashMap<>();
        for (String reply : replies) {
            reply.lines().forEach(line -> {
                int colon = line.indexOf(':');
                if (colon > 0) {
                    fields.put(
                            line.substring(0, colon), line.substring(colon + 1).strip());
                }
            });
        }
        return new RedisInfo(fields);
    }

    /** Returns the value of a field, or an empty text if the server did not report it. */
    public String field(String name) {
        return fields.getOrDefault(name, "");
    }

    /** Whether the version and the memory settings are known. */
    public boolean isComplete() {
        return !field("redis_version").isEmpty()
                && !field("maxmemory").isEmpty()
                && !field("maxmemory_policy").isEmpty();
    }

    /** Whether a field such as {@code run_id} has an identifier. ElastiCache Serverless reports 0, or nothing. */
    public boolean identifies(String name) {
        return !field(name).matches("0*");
    }

    /** Whether the server evicts keys when its memory is full. False if this is unknown. */
    public boolean mayEvict() {
        String limit = field("maxmemory");
        String policy = field("maxmemory_policy");
        return !limit.isEmpty() && !limit.equals("0") && !policy.isEmpty() && !policy.equals("noeviction");
    }

    /** Whether the server may evict even keys without a TTL. False if this is unknown. */
    public boolean mayEvictPermanentKeys() {
        return mayEvict() && field("maxmemory_policy").startsWith("allkeys");
    }

    /** A description of the memory settings for error messages. */
    public String memory() {
        return "maxmemory-policy " + field("maxmemory_policy") + " and maxmemory " + field("maxmemory");
    }

    /**
     * Rejects a server that is older than 6.2.
     *
     * @param server names the server in the message, for example {@code Redis}
     * @throws ConfigurationException if the server is older or does not report its version
     */
    public void requireVersion(String server) {
        Matcher parts = VERSION.matcher(field("redis_version"));
        if (parts.lookingAt()) {
            int major = Integer.parseInt(parts.group(1));
            int minor = Integer.parseInt(parts.group(2));
            if (major > MIN_MAJOR || (major == MIN_MAJOR && minor >= MIN_MINOR)) {
                return;
            }
        }
        throw new ConfigurationException(server + " must be 6.2 or later, was '" + field("redis_version") + "'");
    }
}
