package io.coordkit.txn.tcc.chains;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.txn.ChainContract;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;

/** The rules about call chains, on one kind of database. */
abstract class ChainCases extends ChainContract {
    private static final ParticipantType<String, String> CHILD =
            ParticipantType.of("child", Codec.text(), Codec.text());

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    /** Creates an empty database, and returns its URL. */
    abstract String createDatabase(String name);

    @Override
    protected Parent openParent(Consumer<UnaryOperator<String>> onTry, BranchEndpoint child, InquiryEndpoint root) {
        pool.setJdbcUrl(createDatabase("chain_" + UUID.randomUUID().toString().replace('-', '_')));
        pool.setMinimumIdle(0);
        ParentService service = ParentService.open(
                pool,
                pool,
                "only",
                ParticipantType.of("parent", Codec.text()),
                ParentService.trying((step, _) -> {
                    onTry.accept(request -> step.callChild(CHILD, request));
                    return null;
                }),
                Map.of("child", child),
                Map.of("home", root));
        return new Parent(service, service.tcc().inquiries());
    }
}
