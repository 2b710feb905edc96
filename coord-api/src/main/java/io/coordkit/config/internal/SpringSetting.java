package io.coordkit.config.internal;

/** The settings that only the Spring Boot starter reads. */
public final class SpringSetting {
    public static final SettingTable TABLE = new SettingTable("coordkit.");

    public static final Setting<Boolean> ENABLED = TABLE.flag("enabled", true)
            .help("Whether the starter creates its beans. With `false`, methods with `@Locked` [throw an"
                    + " exception](../guides/testing.md#spring-boot).");
    public static final Setting<Integer> LOCKED_ORDER = TABLE.number("locked-order")
            .unset("after the access checks")
            .help("The AOP order of `@Locked`, if a method also has [other"
                    + " annotations](locks.md#locked-beside-other-annotations). An annotation with a lower order takes"
                    + " effect outside the lock.");
    public static final Setting<String> HTTP_SECRET = TABLE.text("http.secret")
            .unset("none: no route")
            .range("16 to 256 printable ASCII characters without spaces")
            .help("The secret that other services need to [call the participants and query the"
                    + " logs](../guides/spring-participants.md#over-http) of this application");
    public static final Setting<String> HTTP_OTHER_SECRET = TABLE.text("http.other-secret")
            .range("as `secret`")
            .help("A second secret that is accepted too, while you rotate the first one");
    public static final Setting<String> HTTP_PATH = TABLE.text("http.path")
            .byDefault("/coordkit")
            .range("a path without wildcards")
            .help("The path for calls from other services, below the context path and Spring MVC's servlet path");
    public static final Setting<String> HTTP_DESTINATIONS = TABLE.text("http.destinations", "list")
            .range("names of beans of type `Destination`")
            .help("The [destinations](../guides/spring-sagas.md#between-services) to which other services may"
                    + " deliver messages");
    public static final Setting<Boolean> CONSOLE_ENABLED = TABLE.flag("console.enabled", false)
            .help("Whether the application serves the [console](../production/console.md#in-spring-boot). It"
                    + " needs the module `coord-console`, and a login.");
    public static final Setting<Boolean> CONSOLE_READ_ONLY =
            TABLE.flag("console.read-only", true).help("With `false`, operators can also act in the console.");
    public static final Setting<Boolean> CONSOLE_SHOW_DATA = TABLE.flag("console.show-data", false)
            .help("With `true`, the console's detail pages show requests, inputs, results and messages. These may"
                    + " contain personal data.");
    public static final Setting<String> CONSOLE_ROLE = TABLE.text("console.role")
            .byDefault("COORDKIT")
            .range("a role, or `**` for all users who have logged in")
            .help("The role that a user needs for the console");

    private SpringSetting() {}
}
