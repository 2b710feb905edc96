package io.coordkit.internal.tls;

import java.net.Socket;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.KeyManagerFactorySpi;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Gives each handshake the current certificate and key. A handshake chooses an alias, and then asks for both by separate
 * calls. So the alias names the version of the files, and a renewal in between cannot mix two pairs. Thread-safe.
 */
final class ReloadedKeys extends X509ExtendedKeyManager {
    private static final int KEPT_VERSIONS = 3;

    /** @param number rises with each renewal */
    record Version(long number, X509ExtendedKeyManager keys) {}

    private final ReloadedValue<Version> current;
    private final Map<Long, X509ExtendedKeyManager> used = new ConcurrentHashMap<>();

    ReloadedKeys(ReloadedValue<Version> current) {
        this.current = current;
    }

    /** Most clients take only a factory. */
    KeyManagerFactory asFactory(KeyManagerFactory model) {
        KeyManagerFactorySpi fixed = new KeyManagerFactorySpi() {
            @Override
            protected void engineInit(KeyStore ignored, char[] password) {}

            @Override
            protected void engineInit(ManagerFactoryParameters ignored) {}

            @Override
            protected KeyManager[] engineGetKeyManagers() {
                return new KeyManager[] {ReloadedKeys.this};
            }
        };
        return new KeyManagerFactory(fixed, model.getProvider(), model.getAlgorithm()) {};
    }

    private @Nullable String choose(Function<X509ExtendedKeyManager, @Nullable String> choice) {
        Version version = current.get();
        String alias = choice.apply(version.keys());
        return alias == null ? null : name(version, alias);
    }

    private String @Nullable [] list(Function<X509ExtendedKeyManager, String @Nullable []> choices) {
        Version version = current.get();
        String[] aliases = choices.apply(version.keys());
        return aliases == null
                ? null
                : Arrays.stream(aliases).map(alias -> name(version, alias)).toArray(String[]::new);
    }

    private String name(Version version, String alias) {
        if (used.putIfAbsent(version.number(), version.keys()) == null) {
            used.keySet().removeIf(old -> old <= version.number() - KEPT_VERSIONS);
        }
        return version.number() + ":" + alias;
    }

    private <T> Optional<T> find(@Nullable String name, BiFunction<X509ExtendedKeyManager, String, T> part) {
        return used.entrySet().stream()
                .filter(version -> name != null && name.startsWith(version.getKey() + ":"))
                .findFirst()
                .map(version ->
                        part.apply(version.getValue(), String.valueOf(name).split(":", 2)[1]));
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return find(alias, X509ExtendedKeyManager::getCertificateChain).orElse(null);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return find(alias, X509ExtendedKeyManager::getPrivateKey).orElse(null);
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
        return list(keys -> keys.getClientAliases(type, issuers));
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return choose(keys -> keys.chooseClientAlias(types, issuers, socket));
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
        return choose(keys -> keys.chooseEngineClientAlias(types, issuers, engine));
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
        return list(keys -> keys.getServerAliases(type, issuers));
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return choose(keys -> keys.chooseServerAlias(type, issuers, socket));
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        return choose(keys -> keys.chooseEngineServerAlias(type, issuers, engine));
    }
}
