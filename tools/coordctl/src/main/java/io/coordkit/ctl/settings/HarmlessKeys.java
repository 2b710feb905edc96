package io.coordkit.ctl.settings;

import java.util.regex.Pattern;

/**
 * The settings of Spring's clients that change neither the server, the database nor the schema, or that
 * {@link SpringClients} follows. coordctl rejects all others. Keys have only their letters and digits here.
 */
final class HarmlessKeys {
    /** Times, sizes and switches, by the words that pools and drivers use for them. */
    private static final String TUNING = ".*(timeout|millis|seconds|time|threshold|size|limit|interval)"
            + "|(max|min|initial|test|validation|log|keepalive|removeabandoned|register|jmx).*";

    private static final String OF_DRIVERS = TUNING + "|(ssl|cache|prep|rewrite|tcp|useserverprep|uselocal|elide).*"
            + "|applicationname|maintaintimestats|usessl|useunicode|characterencoding|.*timezone|stringtype"
            + "|allowpublickeyretrieval|assumeminserverversion";

    private static final String OF_POOLS =
            TUNING + "|driverclassname|(default)?(autocommit|readonly|transactionisolation)"
                    + "|poolname|name|connectiontestquery|allowpoolsuspension|isolateinternalqueries|poolpreparedstatements"
                    + "|filters?.*|(webstat|statview).*";

    /** Below {@code spring.datasource}. */
    static final Pattern OF_DATABASE = Pattern.compile("url|username|password|name|generateuniquename|driverclassname"
            + "|initializationmode|platform|continueonerror|" + TUNING
            + "|type|connectionfetch|hikari(jdbcurl|username|password|schema|catalog)"
            + "|hikaridatasourceproperties(" + OF_DRIVERS + ")|(hikari|tomcat|dbcp2|druid)(" + OF_POOLS + ")");

    /** Below {@code spring.datasource}. These can choose the schema, but no other server. */
    static final Pattern OF_SESSIONS = Pattern.compile("(hikari|tomcat|dbcp2|druid)((connection)?initsqls?\\d*"
            + "|default(schema|catalog)|datasourceproperties(currentschema|options|sessionvariables))");

    /** The statements for new connections that leave the schema as it is. */
    static final Pattern STATEMENT = Pattern.compile(
            "(?i)(select 1|set (session )?(names|time ?zone|time_zone|\\w+_timeout|application_name)\\b[^;,]*);?");

    /** Below {@code spring.data.redis}. */
    static final Pattern OF_REDIS = Pattern.compile("url|host|port|database|username|password|(connect)?timeout"
            + "|client(name|type)|(ssl|lettuce|jedis|repositories|listener).*|sentinel(master|nodes\\d*|username|password)"
            + "|cluster(nodes\\d*|maxredirects)");

    private HarmlessKeys() {}
}
