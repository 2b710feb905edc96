package io.coordkit.config.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@link TlsSettings} from keys that have a common beginning, such as {@code worker-ca}. */
public final class TlsKeys {

    private TlsKeys() {}

    /** As {@link TlsSettings#of}, with {@code keyStart} before each key. */
    public static TlsSettings read(Settings settings, String keyStart) {
        Map<String, String> values = new HashMap<>();
        for (Setting<?> setting : StoreSetting.OF_TLS) {
            settings.text(keyStart + setting.name()).ifPresent(value -> values.put(setting.name(), value));
        }
        return TlsSettings.of(new Settings(settings.fullKey(keyStart), values));
    }

    /** As {@link TlsSettings#refuseWithoutTls}, with the full key in the message. */
    public static void refuse(Settings settings, String keyStart, String address, String remedy) {
        for (Setting<String> file : List.of(StoreSetting.CA.after(keyStart), StoreSetting.KEYSTORE.after(keyStart))) {
            if (file.find(settings).isPresent()) {
                throw new ConfigurationException(address + ": " + file.key(settings) + " is for TLS; " + remedy);
            }
        }
    }

    /** Returns the full keys of the files that are set for a called service, for messages. */
    public static String filesOfEndpoint(Settings settings) {
        return Stream.of(TccSetting.CA, TccSetting.CERTIFICATE, TccSetting.KEY)
                .filter(file -> file.find(settings).isPresent())
                .map(file -> file.key(settings))
                .collect(Collectors.joining(" or "));
    }
}
