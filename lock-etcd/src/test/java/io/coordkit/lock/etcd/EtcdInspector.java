package io.coordkit.lock.etcd;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/** Reads and changes etcd's data directly, without the lock client. */
final class EtcdInspector implements AutoCloseable {
    /** jetcd lacks this call. It has no parameters, and returns a list (field 2) of records with an ID (field 1). */
    private static final MethodDescriptor<Empty, Empty> LEASES = MethodDescriptor.<Empty, Empty>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("etcdserverpb.Lease/LeaseLeases")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();

    /** jetcd's own pool can grow at any call. Its new thread would look like one that a lock client has left behind. */
    private final ExecutorService answers = Executors.newSingleThreadExecutor(new ThreadFactoryBuilder()
            .setDaemon(true)
            .setNameFormat("etcd-inspector")
            .build());

    private final Client client;
    private final ManagedChannel channel;

    private EtcdInspector(EtcdServer server) {
        this.client = Client.builder()
                .endpoints("http://" + server.address())
                .executorService(answers)
                .build();
        this.channel =
                ManagedChannelBuilder.forTarget(server.address()).usePlaintext().build();
    }

    static EtcdInspector of(EtcdServer server) {
        return new EtcdInspector(server);
    }

    List<KeyValue> entries(String prefix) {
        return client.getKVClient()
                .get(bytes(prefix), GetOption.builder().isPrefix(true).build())
                .join()
                .getKvs();
    }

    List<String> keys(String prefix) {
        return entries(prefix).stream()
                .map(entry -> entry.getKey().toString(StandardCharsets.UTF_8))
                .toList();
    }

    /** The leases of all queue entries. */
    Set<Long> leasesInUse() {
        return entries("ck/l/").stream().map(KeyValue::getLease).collect(Collectors.toSet());
    }

    /**
     * All leases. If etcd has answered a request for a lease too late, there is one more lease without entries, until
     * its TTL ends.
     */
    List<Long> leases() {
        return ClientCalls.blockingUnaryCall(channel, LEASES, CallOptions.DEFAULT, Empty.getDefaultInstance())
                .getUnknownFields()
                .getField(2)
                .getLengthDelimitedList()
                .stream()
                .map(EtcdInspector::leaseId)
                .toList();
    }

    private static long leaseId(ByteString status) {
        try {
            return UnknownFieldSet.parseFrom(status).getField(1).getVarintList().get(0);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Begins the countdown of a lease again, as an election does. Does nothing if the lease has ended. */
    void restartCountdown(long lease) {
        client.getLeaseClient()
                .keepAliveOnce(lease)
                .exceptionally(ended -> null)
                .join();
    }

    void revoke(long lease) {
        client.getLeaseClient().revoke(lease).join();
    }

    void delete(String prefix) {
        client.getKVClient()
                .delete(bytes(prefix), DeleteOption.builder().isPrefix(true).build())
                .join();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        client.close();
        channel.shutdownNow();
        answers.shutdownNow();
    }
}
