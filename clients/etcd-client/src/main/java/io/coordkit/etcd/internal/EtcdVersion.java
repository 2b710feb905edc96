package io.coordkit.etcd.internal;

import io.etcd.jetcd.Client;
import java.net.URI;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Warns about versions of etcd that may revoke leases although they are renewed. This happens when a slow leader is
 * replaced and then revokes leases because it does not know the latest renewals. The defect is fixed in 3.4.31 and
 * 3.5.13.
 */
public final class EtcdVersion {
    private static final Pattern FORM = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+).*");

    private EtcdVersion() {}

    /**
     * Asks the first member for its version, and warns if that version has the defect. This method does not wait for
     * the answer. If the member does not answer, there is no warning.
     */
    public static void check(Client client, EtcdAddress address, Consumer<String> warnings) {
        URI member = address.endpoints().get(0);
        var _ = client.getMaintenanceClient()
                .statusMember(member.toString())
                .thenAccept(status -> check(address.toString(), status.getVersion(), warnings));
    }

    /** Warns if this version has the defect. */
    public static void check(String server, String version, Consumer<String> warnings) {
        if (mayRevokeEarly(version)) {
            warnings.accept(server + " has version " + version + ". When a slow leader is replaced, this version may"
                    + " revoke leases that were renewed. Locks are then lost early, and holders notice it only at"
                    + " their next renewal. Use 3.4.31, 3.5.13 or later");
        }
    }

    public static boolean mayRevokeEarly(String version) {
        Matcher parts = FORM.matcher(version);
        if (!parts.matches() || !parts.group(1).equals("3")) {
            return false;
        }
        int minor = Integer.parseInt(parts.group(2));
        int patch = Integer.parseInt(parts.group(3));
        return minor < 4 || (minor == 4 && patch < 31) || (minor == 5 && patch < 13);
    }
}
