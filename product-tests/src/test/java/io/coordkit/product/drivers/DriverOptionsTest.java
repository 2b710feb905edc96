package io.coordkit.product.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.conf.PropertyKey;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.TestSize;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.PGProperty;

/**
 * Runs all components under each option that changes how a driver prepares, binds or batches statements, or reads their
 * results. The lists follow {@link PGProperty} and Connector/J's {@code PropertyDefinitions}. An option that needs
 * another one to have an effect is listed with it. {@code FirstStartTest} has the options that the startup warns of.
 * To try a real MySQL, name it in {@code COORDKIT_MARIADB}.
 */
@Tag("platform")
@Execution(ExecutionMode.CONCURRENT)
class DriverOptionsTest {
    private static final List<String> TELLING_OF_PGJDBC = List.of(
            "stringtype=unspecified&prepareThreshold=1&autosave=always&cleanupSavepoints=true&defaultRowFetchSize=1",
            "preferQueryMode=simple");

    private static final List<String> TELLING_OF_CONNECTOR_J = List.of(
            "useServerPrepStmts=true&cachePrepStmts=true&prepStmtCacheSqlLimit=4096&useLocalSessionState=true"
                    + "&useLocalTransactionState=true&elideSetAutoCommits=true&cacheResultSetMetadata=true",
            "useAffectedRows=true&rewriteBatchedStatements=true&maxRows=1");

    private static final List<String> OTHERS_OF_PGJDBC = List.of(
            "stringtype=unspecified",
            "preferQueryMode=extendedForPrepared",
            "preferQueryMode=extendedCacheEverything",
            "preferQueryMode=simple&stringtype=unspecified&autosave=always",
            "prepareThreshold=0",
            "prepareThreshold=1",
            "preparedStatementCacheQueries=0",
            "preparedStatementCacheQueries=2&prepareThreshold=1",
            "preparedStatementCacheSizeMiB=0",
            "flushCacheOnDdl=false&prepareThreshold=1",
            "autosave=always",
            "autosave=conservative",
            "autosave=always&cleanupSavepoints=true",
            "reWriteBatchedInserts=true",
            "reWriteBatchedInserts=true&reWriteBatchedInsertsSize=2",
            "binaryTransfer=false",
            "binaryTransferEnable=BOOL,TEXT,VARCHAR&prepareThreshold=1",
            "binaryTransferDisable=BYTEA,INT8,INT8_ARRAY&prepareThreshold=1",
            "defaultRowFetchSize=1",
            "adaptiveFetch=true&adaptiveFetchMinimum=1&adaptiveFetchMaximum=2&defaultRowFetchSize=1&maxResultBuffer=8M",
            "maxSendBufferSize=64",
            "readOnlyMode=always",
            "readOnlyMode=ignore",
            "queryTimeout=60",
            "quoteReturningIdentifiers=false",
            "escapeSyntaxCallMode=call",
            "convertBooleanToNumeric=true",
            "disableColumnSanitiser=true",
            "databaseMetadataCacheFields=0&databaseMetadataCacheFieldsMiB=0",
            "unknownLength=1",
            "logServerErrorDetail=false",
            "assumeMinServerVersion=13&groupStartupParameters=true");

    private static final List<String> OTHERS_OF_CONNECTOR_J = List.of(
            "useServerPrepStmts=true",
            "useServerPrepStmts=true&emulateUnsupportedPstmts=false",
            "useServerPrepStmts=true&cachePrepStmts=true&prepStmtCacheSize=2",
            "useServerPrepStmts=true&blobSendChunkSize=16&useStreamLengthsInPrepStmts=false&autoClosePStmtStreams=true",
            "useServerPrepStmts=true&rewriteBatchedStatements=true",
            "useServerPrepStmts=true&maxRows=1",
            "cachePrepStmts=true&cacheCallableStmts=true",
            "useCursorFetch=true&defaultFetchSize=1",
            "useCursorFetch=true&defaultFetchSize=1&useLocalSessionState=true&useLocalTransactionState=true",
            "rewriteBatchedStatements=true",
            "rewriteBatchedStatements=true&allowMultiQueries=true&dontCheckOnDuplicateKeyUpdateInSQL=true",
            "rewriteBatchedStatements=true&useLocalSessionState=true&useLocalTransactionState=true",
            "allowMultiQueries=true",
            "continueBatchOnError=false",
            "useAffectedRows=true",
            "compensateOnDuplicateKeyUpdateCounts=true",
            "useLocalSessionState=true",
            "useLocalTransactionState=true",
            "elideSetAutoCommits=true",
            "alwaysSendSetIsolation=false&readOnlyPropagatesToServer=false",
            "cacheResultSetMetadata=true",
            "cacheServerConfiguration=true",
            "useConfigs=maxPerformance",
            "trackSessionState=true",
            "enableEscapeProcessing=false&processEscapeCodesForPrepStmts=false",
            "enableQueryTimeouts=false",
            "queryTimeoutKillsConnection=true",
            "dontTrackOpenResources=true&holdResultsOpenOverStatementClose=true",
            "clobberStreamingResults=true&scrollTolerantForwardOnly=true&largeRowSizeThreshold=1",
            "generateSimpleParameterMetadata=true&allowNanAndInf=true",
            "jdbcCompliantTruncation=false&emptyStringsConvertToZero=false",
            "padCharsWithSpace=true",
            "tinyInt1isBit=false",
            "transformedBitIsBoolean=true",
            "blobsAreStrings=true",
            "functionsNeverReturnBlobs=true",
            "emulateLocators=true&locatorFetchBufferSize=16",
            "characterEncoding=ISO-8859-1",
            "characterEncoding=GBK",
            "characterSetResults=ISO-8859-1&clobCharacterEncoding=ISO-8859-1",
            "connectionCollation=utf8mb4_bin",
            "connectionTimeZone=-09:30&forceConnectionTimeZoneToSession=true",
            "connectionTimeZone=Asia/Kathmandu&preserveInstants=false&cacheDefaultTimeZone=false",
            "sendFractionalSeconds=false&sendFractionalSecondsForTime=false",
            "noDatetimeStringSync=true&treatUtilDateAsTimestamp=false&treatMysqlDatetimeAsTimestamp=true"
                    + "&yearIsDateType=false&zeroDateTimeBehavior=CONVERT_TO_NULL",
            "useColumnNamesInFindColumn=true",
            "useOldAliasMetadataBehavior=true",
            "databaseTerm=SCHEMA",
            "pinGlobalTxToPhysicalConnection=true",
            "includeThreadNamesAsStatementComment=true",
            "useCompression=true",
            "paranoid=true",
            "pedantic=true");

    static Stream<Arguments> options() {
        return Stream.concat(
                runs(Database.POSTGRESQL, TELLING_OF_PGJDBC, OTHERS_OF_PGJDBC),
                runs(Database.MARIADB, TELLING_OF_CONNECTOR_J, OTHERS_OF_CONNECTOR_J));
    }

    /** At full size, the telling options also run on a pool without auto-commit. */
    private static Stream<Arguments> runs(Database kind, List<String> telling, List<String> others) {
        Stream<Arguments> further = Stream.concat(runs(kind, telling, false), runs(kind, others, true));
        return Stream.concat(runs(kind, telling, true), TestSize.isFull() ? further : Stream.empty());
    }

    private static Stream<Arguments> runs(Database kind, List<String> options, boolean autoCommit) {
        return options.stream().map(each -> Arguments.of(kind, each, autoCommit));
    }

    @ParameterizedTest
    @MethodSource("options")
    void allComponents_work(Database kind, String options, boolean autoCommit) throws Exception {
        try (AllComponents components = new AllComponents(kind, options, autoCommit)) {
            components.run();
        }
    }

    /** The drivers ignore a name that they do not know. */
    @Test
    void listedOptions_exist() {
        assertThat(names(TELLING_OF_PGJDBC, OTHERS_OF_PGJDBC)).allMatch(name -> PGProperty.forName(name) != null);
        assertThat(names(TELLING_OF_CONNECTOR_J, OTHERS_OF_CONNECTOR_J))
                .allMatch(name -> PropertyKey.fromValue(name) != null);
    }

    private static Stream<String> names(List<String> telling, List<String> others) {
        return Stream.concat(telling.stream(), others.stream())
                .flatMap(options -> Stream.of(options.split("&")))
                .map(option -> option.substring(0, option.indexOf('=')));
    }
}
