package io.coordkit.samples.service;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.config.Program;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class RegisterOptionsTest {
    @Command
    private static final class Program {
        @Mixin
        private RegisterOptions register = new RegisterOptions();
    }

    private static void assertRefused(String bind, String[] options, String... words) {
        Program program = new Program();
        new CommandLine(program).parseArgs(options);
        assertThatThrownBy(() -> program.register.as("order", bind))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void addressThatClientsCannotUse_isRefused() {
        String store = "--register=etcd://127.0.0.1:2379";
        assertRefused("0.0.0.0", new String[] {store}, "--advertise HOST:PORT", "--bind=0.0.0.0");
        assertRefused("0.0.0.0", new String[] {store, "--advertise=shop"}, "--advertise must be HOST:PORT", "'shop'");
        assertRefused("127.0.0.1", new String[] {"--advertise=shop:1"}, "--advertise", "needs --register");
        assertRefused("127.0.0.1", new String[] {"--register=redis://127.0.0.1:1"}, "--register", "etcd://HOST:PORT");
    }
}
