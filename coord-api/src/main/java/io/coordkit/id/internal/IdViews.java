package io.coordkit.id.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.id.IdTags;
import io.coordkit.internal.assembly.PartContext;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;

/** Finds the {@link IdView}s of running generators, and opens them from settings. */
public final class IdViews {
    private IdViews() {}

    /** An {@link IdGeneratorProvider} that can open a view without a generator. */
    public interface Provider {
        /**
         * Returns a view that connects to the store at its first use.
         *
         * @param context is read-only
         */
        IdView view(String tag, Settings settings, PartContext context);
    }

    private record Unknown(String tag, String type) implements IdView {}

    /** Returns the views of these generators, sorted by tag. Those of other libraries show only their tag. */
    public static List<IdView> of(List<IdGenerator> generators) {
        return generators.stream()
                .map(ids -> ids instanceof IdView.Source source ? source.view() : new Unknown(ids.tag(), "other"))
                .sorted(Comparator.comparing(IdView::tag))
                .toList();
    }

    /**
     * Returns a view that connects to the store at its first use, given the settings below {@code coordkit.ids.TAG}.
     *
     * @throws ConfigurationException if a setting is missing or malformed
     */
    public static IdView open(String tag, Settings settings) {
        return open(tag, settings, PartContext.inspecting("ids." + tag));
    }

    /** Does the same for a sequence of a Coordkit instance. */
    public static IdView open(String tag, Settings settings, PartContext context) {
        IdTags.require(tag);
        String type = CommonSetting.ID_TYPE.get(settings);
        for (IdGeneratorProvider provider : ServiceLoader.load(IdGeneratorProvider.class)) {
            if (provider instanceof Provider views
                    && SpellingSuggestion.plain(provider.type()).equals(SpellingSuggestion.plain(type))) {
                return views.view(tag, settings, context.inspecting());
            }
        }
        return new Unknown(tag, type);
    }
}
