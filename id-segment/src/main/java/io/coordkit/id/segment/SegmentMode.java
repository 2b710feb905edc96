package io.coordkit.id.segment;

/** How the threads of a process share the IDs that the process has fetched from the store. */
public enum SegmentMode {
    /**
     * All threads share one ascending sequence. If a call starts after another call has returned, its ID is greater.
     */
    STRICT,
    /**
     * Each thread takes blocks of IDs. IDs ascend within one thread, but only roughly across threads. This mode is
     * faster, because a thread accesses the shared counter only once per block. When a thread ends, the rest of its
     * block is never issued.
     */
    STRIPED
}
