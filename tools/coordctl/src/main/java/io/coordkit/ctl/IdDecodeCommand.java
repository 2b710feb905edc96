package io.coordkit.ctl;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SnowflakeSetting;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.internal.logging.LogText;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the parts of an ID. */
@Command(
        name = "decode",
        description = "Print the timestamp, worker ID and sequence number of a Snowflake ID. Needs no store.")
final class IdDecodeCommand implements Subcommand {
    @Parameters(paramLabel = "ID", description = "A number, or a text ID such as ord_0QyK1xUv3Zk.")
    String text = "";

    @Option(
            names = "--tag",
            paramLabel = "TAG",
            description = "Use the layout and epoch of this sequence. Default: the only configured sequence.")
    @Nullable
    String tag;

    @Option(
            names = "--layout",
            paramLabel = "LAYOUT",
            description = "default, twitter, seconds, javascript, or bits such as 41/10/12.")
    @Nullable
    String layout;

    @Option(names = "--epoch", paramLabel = "INSTANT", description = "The instant from which the timestamps count.")
    @Nullable
    String epoch;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "decimal, base62 or crockford32. Default: detected from the ID.")
    @Nullable
    IdFormat format;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "The text before the digits. Default: everything up to the last underscore.")
    @Nullable
    String prefix;

    @Override
    public int run(CommandContext call) {
        if (prefix != null && !text.startsWith(prefix)) {
            throw new IllegalArgumentException(
                    "id must begin with '" + prefix + "', was '" + LogText.excerpt(text) + "'");
        }
        String digits = text.substring(prefix == null ? text.lastIndexOf('_') + 1 : prefix.length());
        IdFormat written = format == null ? IdFormat.of(digits) : format;
        long id = written.decode(digits);
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("id", Long.toString(id)); // readers of JSON round such large numbers
        facts.put("format", written.label());
        facts.putAll(call.closeLater(view(call)).decode(id));
        call.printer().facts(facts);
        return ExitCode.DONE;
    }

    private IdView view(CommandContext call) {
        Optional<String> chosen = Optional.ofNullable(tag).or(() -> onlyTag(call));
        Settings settings =
                chosen.map(name -> IdCommand.settings(call.application(), name)).orElse(Settings.NONE);
        if (chosen.isPresent() && layout == null && epoch == null) {
            return IdViews.open(chosen.get(), settings);
        }
        Map<String, String> values = new HashMap<>(Map.of("type", IdView.SNOWFLAKE));
        Optional.ofNullable(layout)
                .or(() -> SnowflakeSetting.LAYOUT.find(settings))
                .ifPresent(bits -> values.put("layout", bits));
        Optional.ofNullable(epoch)
                .or(() -> SnowflakeSetting.EPOCH.find(settings))
                .ifPresent(time -> values.put("epoch", time));
        return IdViews.open(chosen.orElse("any"), new Settings("", values));
    }

    /** A wrong layout gives a wrong time without an error. So nothing is guessed if there are several tags. */
    private Optional<String> onlyTag(CommandContext call) {
        Set<String> tags = call.application().names("ids");
        if (tags.size() > 1 && layout == null) {
            throw new IllegalArgumentException("The application has the tags " + tags + ". Add --tag or --layout");
        }
        return tags.size() == 1 ? tags.stream().findFirst() : Optional.empty();
    }
}
