package io.coordkit.id.zookeeper;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.BoundedClose;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.RetryPolicy;
import org.apache.curator.RetrySleeper;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;

/** Opens a Curator client for ids. */
final class ZooKeeperConnection {
    private static final String FORM = "ZooKeeper URI must look like zk://host[:port][,host[:port]...][/chroot]";
    private static final Pattern URI_FORM = Pattern.compile("(?:zk|zookeeper)://([^/@]+)((?:/[^/]+)*)/?");
    private static final Duration SESSION = Duration.ofSeconds(10);
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(2);

    private ZooKeeperConnection() {}

    static CuratorFramework open(String text) {
        Matcher uri = URI_FORM.matcher(text);
        if (!uri.matches()) { // the message leaves out the URI, because it may hold a password
            throw new ConfigurationException(FORM + ". For credentials, pass a CuratorFramework to ZooKeeperIds");
        }
        return open(uri.group(1), uri.group(2), SESSION);
    }

    static CuratorFramework open(String servers, String path, Duration session) {
        CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .namespace(path.isEmpty() ? "" : path.substring(1))
                .sessionTimeoutMs((int) session.toMillis())
                .connectionTimeoutMs((int) CONNECTION_TIMEOUT.toMillis())
                .ensembleTracker(false) // connect only to the servers in the URI
                .retryPolicy(NO_RETRY)
                .build();
        curator.start();
        return curator;
    }

    /**
     * Closes the client, and waits for at most 2 s. Without this limit, a server that hangs would delay the call until
     * the session ends.
     */
    static void close(CuratorFramework curator) {
        BoundedClose.run("zookeeper", CONNECTION_TIMEOUT, curator::close);
    }

    /** Curator does not repeat failed operations, because the next renewal does. */
    private static final RetryPolicy NO_RETRY = new RetryPolicy() {
        @Override
        public boolean allowRetry(int retryCount, long elapsedTimeMs, RetrySleeper sleeper) {
            return false;
        }

        @Override
        public boolean allowRetry(Throwable exception) {
            return false;
        }
    };
}
