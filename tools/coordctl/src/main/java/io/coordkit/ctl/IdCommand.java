package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.console.internal.id.IdSections;
import io.coordkit.console.internal.section.Section;
import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Groups the commands for IDs. */
@Command(
        name = "id",
        description = "Decode IDs, and show worker IDs and how many IDs are left.",
        subcommands = {IdDecodeCommand.class, IdCommand.Tags.class, IdCommand.Workers.class, IdCommand.Ranges.class})
final class IdCommand {
    /** Returns the views of all tags in the application's settings. */
    static List<IdView> views(CommandContext call) {
        return call.application().names("ids").stream()
                .map(tag -> call.closeLater(IdViews.open(tag, call.application().part("ids." + tag))))
                .toList();
    }

    /** Returns the settings of a tag, or says which tags there are. */
    static Settings settings(ApplicationSettings application, String tag) {
        Set<String> tags = application.names("ids");
        if (!tags.contains(tag)) {
            throw new ConfigurationException("There are no settings that begin with coordkit.ids." + tag + ". "
                    + (tags.isEmpty() ? "Name the application's file with --config" : "The tags are " + tags));
        }
        return application.part("ids." + tag);
    }

    /** A command that lists the rows of all tags, or of one. */
    abstract static class Listed implements Subcommand {
        @Option(names = "--tag", paramLabel = "TAG", description = "Only this sequence. Required with --uri.")
        @Nullable
        String tag;

        @Mixin
        final RowLimit limit = new RowLimit();

        /**
         * @param type the type of a tag that has no settings
         * @param storeKey the setting of such a tag that {@code --uri} gives
         */
        final int list(CommandContext call, Function<List<IdView>, Section> section, String type, String storeKey)
                throws InterruptedException {
            ApplicationSettings application = call.application();
            List<IdView> views;
            if (tag != null) {
                Settings settings = application.uri().isEmpty()
                        ? settings(application, tag)
                        : application
                                .part("ids." + tag)
                                .withDefaults(Map.of(
                                        "type",
                                        type,
                                        storeKey,
                                        application.uri().get()));
                views = List.of(call.closeLater(IdViews.open(tag, settings)));
            } else if (application.has("ids")) {
                views = views(call);
            } else {
                throw new ConfigurationException("There are no settings that begin with coordkit.ids. Name the"
                        + " application's file with --config, or the store with --uri and the ids with --tag");
            }
            return call.printer().list(section.apply(views), Map.of(), limit);
        }
    }

    @Command(name = "ls", description = "List the sequences, and when each Snowflake layout is exhausted.")
    static final class Tags extends Listed {
        @Override
        public int run(CommandContext call) throws InterruptedException {
            return list(call, IdSections::generators, IdView.SNOWFLAKE, "worker-store");
        }
    }

    @Command(name = "workers", description = "List the leased worker IDs, with their holders and reserved timestamps.")
    static final class Workers extends Listed {
        @Override
        public int run(CommandContext call) throws InterruptedException {
            return list(call, IdSections::workers, IdView.SNOWFLAKE, "worker-store");
        }
    }

    @Command(name = "ranges", description = "List the next ID of each segment store, and how many IDs are left.")
    static final class Ranges extends Listed {
        @Override
        public int run(CommandContext call) throws InterruptedException {
            return list(call, IdSections::ranges, IdView.SEGMENT, "store");
        }
    }
}
