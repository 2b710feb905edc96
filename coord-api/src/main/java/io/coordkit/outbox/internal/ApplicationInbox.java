package io.coordkit.outbox.internal;

import io.coordkit.outbox.Inbox;

/** An outbox that notices when the application, after which a framework names its inbox, gets another name. */
public interface ApplicationInbox {
    /**
     * Returns the inbox of this receiver, and stores that the service uses it.
     *
     * @throws io.coordkit.ConfigurationException if the inbox is empty, but the service has IDs under an earlier name
     */
    Inbox inboxOfApplication(String name);
}
