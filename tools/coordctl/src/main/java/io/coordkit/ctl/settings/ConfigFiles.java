package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.ctl.settings.ConfigLocations.Candidate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the documents that apply, in the order of Spring Boot. A first pass without profiles finds the active
 * profiles. The second pass adds their documents, and files such as {@code application-prod.yml}.
 * {@code SpringLoaderTest} compares the results with those of Spring Boot's own loader.
 */
final class ConfigFiles {
    private static final String IMPORT = "spring.config.import";
    private static final String LOCATION = "spring.config.location";
    private static final String NAME = "spring.config.name";

    private final List<ConfigSource> overrides;
    private final Set<String> ignored;
    private final ConfigLocations locations;
    private final List<Node> roots = new ArrayList<>();
    private final Set<Path> loaded = new HashSet<>();
    private final Set<String> profiles = new LinkedHashSet<>();

    /** A document, or a root without values. What it imports wins over it. In all lists of nodes, the first one wins. */
    private static final class Node {
        final ConfigSource source;
        final List<Node> ofFirstPass = new ArrayList<>();
        final List<Node> ofSecondPass = new ArrayList<>();
        Supplier<List<Candidate>> imports = List::of;
        boolean isOfProfile;

        Node(ConfigSource source) {
            this.source = source;
        }

        Stream<Node> all() {
            return Stream.concat(
                    Stream.concat(ofSecondPass.stream(), ofFirstPass.stream()).flatMap(Node::all), Stream.of(this));
        }
    }

    private ConfigFiles(List<Path> files, List<ConfigSource> overrides, Set<String> ignored) {
        this.overrides = overrides;
        this.ignored = ignored;
        List<String> names = sources().list(NAME);
        this.locations = new ConfigLocations(files, names.isEmpty() ? List.of("application") : names, ignored);
    }

    /**
     * Reads each file once, because it may be a pipe.
     *
     * @param overrides the sources that win over all files
     * @param looksAround whether to notice the files that Spring Boot would find by itself
     */
    static ConfigSources load(
            List<Path> files, List<ConfigSource> overrides, Set<String> ignored, boolean looksAround) {
        ConfigFiles loader = new ConfigFiles(files, overrides, ignored);
        ConfigSources given = loader.sources();
        loader.roots.add(root(() -> given.list(IMPORT).stream()
                .flatMap(group -> loader.locations.find(group, null, loader.profiles).stream())
                .toList()));
        for (String key : List.of("spring.config.additional-location", LOCATION)) {
            int first = loader.roots.size();
            for (String group : given.list(key)) {
                loader.roots.add(first, root(() -> loader.locations.find(group, null, loader.profiles)));
            }
        }
        loader.roots.add(root(loader::named));
        loader.roots.forEach(loader::addImports);
        loader.profiles.addAll(ActiveProfiles.active(loader.sources()));
        loader.roots.forEach(loader::addImports);
        ActiveProfiles.refuseMisspelt(
                loader.profiles,
                loader.roots.stream()
                        .flatMap(Node::all)
                        .map(node -> node.source)
                        .toList(),
                loader.loaded,
                ignored);
        if (looksAround && given.get(LOCATION).isEmpty()) {
            new NearbyFiles(loader.locations).find(loader.profiles).forEach(loader::addPossible);
            ActiveProfiles.active(loader.sources()); // fails if one of these files chooses other profiles
        }
        return loader.sources();
    }

    private static Node root(Supplier<List<Candidate>> imports) {
        Node root = new Node(ConfigSource.of("", Map.of()));
        root.imports = imports;
        return root;
    }

    private List<Candidate> named() {
        List<Candidate> candidates = new ArrayList<>();
        locations.named().forEach(file -> candidates.add(new Candidate(file, "", false)));
        for (Path file : locations.named()) {
            String stem = String.valueOf(file.getFileName()).replaceFirst("\\.[^.]*$", "");
            ConfigLocations beside = new ConfigLocations(List.of(), List.of(stem), ignored);
            profiles.forEach(
                    profile -> candidates.addAll(beside.inFolder(ConfigLocations.parent(file), "-" + profile)));
        }
        return candidates;
    }

    private void addPossible(NearbyFiles.Found file) {
        String name = file.candidate().path().toString();
        if (!ignored.contains(name)) {
            Node root = new Node(ConfigSource.of("", Map.of())
                    .possible(new ConfigSource.Doubt(name, "name it with --config too, and the file that wins last")));
            root.imports = () -> List.of(file.candidate());
            roots.add(file.isWeaker() ? roots.size() : 0, root);
            addImports(root);
        }
    }

    private ConfigSources sources() {
        Stream<ConfigSource> documents =
                roots.stream().flatMap(Node::all).filter(this::applies).map(node -> node.source);
        return new ConfigSources(Stream.concat(overrides.stream(), documents).toList(), List.copyOf(profiles));
    }

    private void addImports(Node node) {
        if (!applies(node)) {
            return;
        }
        List.copyOf(node.ofFirstPass).forEach(this::addImports);
        List<Node> added = profiles.isEmpty() ? node.ofFirstPass : node.ofSecondPass;
        List<Candidate> candidates = node.imports.get();
        for (int i = candidates.size() - 1; i >= 0; i--) {
            if (loaded.add(candidates.get(i).path().toAbsolutePath().normalize())) {
                added.addAll(read(candidates.get(i), node.source.doubt()));
            }
        }
        List<Node> own = List.copyOf(added);
        if (!profiles.isEmpty()) {
            node.ofSecondPass.addAll(0, takeThoseOfProfiles(node.ofFirstPass));
        }
        own.forEach(this::addImports);
    }

    /** The profile's variant of an imported file wins over the profile's variant of the importing file. */
    private static List<Node> takeThoseOfProfiles(List<Node> importers) {
        List<Node> taken = new ArrayList<>();
        for (Node importer : importers) {
            taken.addAll(importer.ofSecondPass.stream()
                    .filter(node -> node.isOfProfile)
                    .toList());
            importer.ofSecondPass.removeAll(taken);
        }
        taken.forEach(node -> node.isOfProfile = false);
        return taken;
    }

    private List<Node> read(Candidate candidate, ConfigSource.@Nullable Doubt doubt) {
        boolean isTree = candidate.format().equals(ConfigLocations.TREE);
        List<ConfigSource> documents = isTree
                ? ConfigTree.read(candidate.path(), ignored)
                : SettingFile.read(candidate.path(), candidate.format()).stream()
                        .map(values -> ConfigSource.of(candidate.path().toString(), values))
                        .toList();
        List<Node> nodes = new ArrayList<>();
        for (ConfigSource document : documents) {
            Node node = new Node(doubt == null ? document : document.possible(doubt));
            node.isOfProfile = candidate.isOfProfile();
            node.imports = () -> document.get(IMPORT).stream()
                    .map(text -> sources().resolve(IMPORT, text))
                    .flatMap(ConfigSources::elements)
                    .flatMap(group -> locations.find(group, isTree ? null : candidate.path(), profiles).stream())
                    .toList();
            nodes.add(0, node);
        }
        return nodes;
    }

    private boolean applies(Node node) {
        List<String> conditions = node.source.get("spring.config.activate.on-profile").stream()
                .flatMap(ConfigSources::elements)
                .toList();
        return (conditions.isEmpty()
                        || (!profiles.isEmpty()
                                && conditions.stream().anyMatch(each -> ProfileExpression.matches(each, profiles))))
                && node.source
                        .get("spring.config.activate.on-cloud-platform")
                        .map(this::isOn)
                        .orElse(true);
    }

    /** Kubernetes is the only platform that coordctl recognizes. */
    private boolean isOn(String platform) {
        String key = "spring.main.cloud-platform";
        Optional<String> chosen = Stream.concat(
                        overrides.stream(), roots.stream().flatMap(Node::all).map(node -> node.source))
                .flatMap(source -> source.get(key).stream())
                .findFirst();
        ConfigSources given = new ConfigSources(overrides, List.of());
        boolean isKubernetes = given.raw("KUBERNETES_SERVICE_HOST").isPresent();
        if (chosen.isEmpty() && !isKubernetes && !platform.equalsIgnoreCase("kubernetes")) {
            throw new ConfigurationException("Some settings apply only on the cloud platform '" + platform
                    + "', which coordctl cannot recognize. Add --set " + key + "=" + platform
                    + ", or another platform");
        }
        return RelaxedKeys.uniform(platform)
                .equals(RelaxedKeys.uniform(chosen.orElse(isKubernetes ? "kubernetes" : "none")));
    }
}
