package io.coordkit.config.internal;

import java.time.Duration;
import java.util.List;

/** The settings of Try-Confirm-Cancel. Two-phase commit has them too. */
public final class TccSetting {
    static final SettingTable TABLE = new SettingTable("coordkit.tcc.");

    public static final Setting<String> LOG = TABLE.text("log", "URI")
            .unset("required")
            .range("`jdbc:…` or a directory, `file:/…`")
            .help("The [transaction log](../how-it-works/transaction-log.md)");
    public static final Setting<String> JDBC_URL = TABLE.text("jdbc-url", "URI").help("Another name for `log`");
    public static final Setting<String> HOME = TABLE.identifier("home")
            .byDefault("default")
            .help("The log name, by which participants address outcome queries. If `coordkit.name` is set, that is"
                    + " the default. Startup fails if `coordkit.name` and `coordkit.tcc.home` have different values.");
    public static final Setting<String> NAME = TABLE.identifier("name")
            .unset("random")
            .help("The coordinator's name, which must be unique among running coordinators. After a restart with the"
                    + " same name, the coordinator completes its unfinished transactions at once.");
    public static final Setting<String> PARTICIPANTS = TABLE.text("participants.<name>", "URI")
            .range("`http://host:port/path`, `https://host:port/path`, `grpc://host:port`, `grpcs://host:port`,"
                    + " or a gRPC scheme with a gRPC target")
            .help("A [remote participant](../guides/other-services.md). It needs the module `txn-http` or `txn-grpc`."
                    + " Add `?balance=true` to [balance gRPC calls](../production/go-live.md#load-balancing).");
    public static final Setting<String> SECRET = TABLE.text("endpoints.secret")
            .unset("none: open access")
            .range("16 to 256 printable ASCII characters without spaces")
            .help("The secret that the called services require");
    public static final Setting<String> CA = TABLE.text("endpoints.ca", "file")
            .unset("those of Java")
            .range("PEM")
            .help("With TLS: the certificates to trust");
    public static final Setting<String> CERTIFICATE = TABLE.text("endpoints.certificate", "file")
            .range("PEM")
            .help("With TLS: this client's certificate. Set it together with `key`.");
    public static final Setting<String> KEY = TABLE.text("endpoints.key", "file")
            .range("PEM")
            .help("With TLS: the private key of the client's certificate");
    public static final Setting<String> HTTP_CLIENT = TABLE.text("endpoints.http-client", "`app:name`")
            .range("A `java.net.http.HttpClient` that follows no redirects")
            .help("Your own HTTP client, with its own TLS settings");
    public static final Setting<Duration> LEASE = TABLE.duration("lease", "10s", "100ms", "1h")
            .help("How long after a dead coordinator's last lease renewal other coordinators take over its"
                    + " transactions");
    /**
     * The lower limit is the longest timeout of a transaction. It may run again with the same global ID (gid) for that
     * long, and must then get its first outcome.
     */
    public static final Setting<Duration> RETENTION = TABLE.duration("retention", "7d", "1h", null)
            .help("How long the log keeps finished transactions. The participants' `retention` must be longer.");

    public static final Setting<Duration> CALL_TIMEOUT = TABLE.duration("call-timeout", "5s", "10ms", "10m")
            .help("The timeout of a call to a participant, after which it is retried");
    public static final Setting<Duration> LOG_TIMEOUT = TABLE.duration("log-timeout", "30s", "10ms", "10m")
            .help("The timeout of calls to the transaction log. A caller may get its outcome this much later than the"
                    + " transaction's own timeout.");
    public static final Setting<Duration> AWAIT_PHASE2 = TABLE.duration("await-phase2", "0s", "1h")
            .unset("the first attempt of each branch")
            .help("How long `run` waits after the decision until [all branches have"
                    + " acknowledged](transactions.md#the-wait-for-the-second-phase), unless the call sets `awaitPhase2`."
                    + " With `0s`, it waits for nothing.");
    public static final Setting<Boolean> OWN_WRITES_AS_CALLER = TABLE.flag("own-writes-as-caller", true)
            .help("Whether [local work](your-code.md#local-work) runs on the caller's thread. With `false`, it runs"
                    + " on a coordinator thread, without the caller's tenant and user.");
    public static final Setting<Duration> RETRY_FIRST =
            TABLE.duration("retry-first", "100ms", "1ms", "1h").help("The backoff after the first failed call");
    public static final Setting<Duration> RETRY_MAX = TABLE.duration("retry-max", "10s", "1ms", "1h")
            .range("`retry-first` to `1h`")
            .help("The maximum backoff between retries");
    public static final Setting<Integer> MAX_ATTEMPTS = TABLE.number("max-attempts", 1)
            .byDefault(200)
            .help("How many times a confirm or cancel is attempted before the transaction [needs"
                    + " attention](../production/runbook.md#transactions)");
    public static final Setting<Integer> PERMITS =
            TABLE.number("permits", 1).byDefault(64).help("The maximum number of concurrent calls to one participant");
    public static final Setting<String> REPLACES = TABLE.text("replaces")
            .range("4 characters")
            .help("Set this if the log [replaces a lost"
                    + " one](../production/runbook.md#the-log-is-damaged-or-lost). The four characters identify the"
                    + " lost log.");

    static final List<Setting<?>> OF_ENDPOINTS = List.of(SECRET, CA, CERTIFICATE, KEY, HTTP_CLIENT);

    static {
        TABLE.share("", StoreSetting.OF_DATABASES);
    }

    private TccSetting() {}
}
