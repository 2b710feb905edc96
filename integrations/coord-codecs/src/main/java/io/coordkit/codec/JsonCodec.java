package io.coordkit.codec;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.coordkit.txn.Codec;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.internal.StrictReader;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a JSON codec that is the same for Jackson 2 and 3. It uses the classes of neither. */
abstract class JsonCodec<T> implements Codec<T>, ExactReader<T>, StrictReader {
    static final String NO_CLASS_NAMES = "A codec never reads the name of a class from data. For subtypes, use"
            + " @JsonTypeInfo(use = Id.NAME) with @JsonSubTypes";

    private static final String REMEDY =
            "Give it a getter or @JsonProperty and an exact type, or mark it transient or @JsonIgnore";
    private static final Logger log = LoggerFactory.getLogger(JsonCodec.class);
    private static final Codec<String> UTF_8 = Codec.text();

    private final Type rootType;
    private final String typeName;
    private final Map<Class<?>, ClassLayout> layouts = new ConcurrentHashMap<>();
    private final Set<String> lostZones = ConcurrentHashMap.newKeySet();

    final KeptOffsets keptOffsets = new KeptOffsets(this);

    /** The classes that the mapper reads property by property, and whether it can create them. */
    final Map<Class<?>, Boolean> beans = new ConcurrentHashMap<>();

    /** The names of the properties that the mapper can set in those classes. */
    final Set<String> settable = ConcurrentHashMap.newKeySet();

    JsonCodec(Type type) {
        this.rootType = type;
        this.typeName = type.getTypeName();
    }

    /**
     * Returns the value's JSON, with {@link SortedJson#SET} at the start of each set.
     *
     * @param isRoot whether to write it as the codec's type; otherwise it is written as its own class
     */
    abstract String print(Object value, boolean isRoot) throws IOException;

    /**
     * @param isExact whether a number with a point or an exponent is rejected for an integer
     * @param skipsGetters whether a collection or map with neither a setter nor a field of its name is skipped. Otherwise
     *     the mapper may fill the object that the getter returns
     */
    abstract @Nullable T parse(String json, boolean isExact, boolean skipsGetters) throws IOException;

    /**
     * A getter may return a list that it keeps, or one that it computes, and only an attempt tells them apart. A
     * computed list cannot be filled, but it has its contents again when the other properties are read.
     */
    private @Nullable T parse(String json, boolean isExact) throws IOException {
        try {
            return parse(json, isExact, false);
        } catch (IOException | RuntimeException e) {
            T value = parse(json, isExact, true);
            String read = value == null ? "" : show(value);
            if (read.isEmpty() || !JsonTokens.keepsContents(json, read)) {
                throw e;
            }
            return value;
        }
    }

    /** Reads as the application's mapper would. Null if that mapper treats a {@code ZonedDateTime} like this codec. */
    abstract @Nullable T parseInMapperZone(String json) throws IOException;

    /** Reads any JSON as maps, lists and exact numbers, whatever the mapper allows. Rejects duplicate properties. */
    abstract @Nullable Object tree(String json) throws IOException;

    abstract MapperView view(Class<?> type) throws IOException;

    /** Returns the names of the members in which the mapper has failed, from the outside in. */
    abstract Stream<String> path(Exception failure);

    /** Says why {@link #parse} has failed, without any text from the data. */
    abstract String reason(Exception failure);

    @Override
    public final byte[] write(T value) {
        String json;
        try {
            json = SortedJson.of(print(value, true));
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    typeName + " cannot be written as JSON" + where(path(e)) + "; see the cause", e);
        }
        if (json.equals("null")) {
            throw new IllegalArgumentException(typeName + " cannot be written, because its JSON is null");
        }
        Optional<String> lost = loss(value, json);
        if (lost.isPresent()) {
            throw new IllegalArgumentException("JSON would change " + lost.get() + " (in " + typeName + "). " + REMEDY);
        }
        return UTF_8.write(json);
    }

    private Optional<String> loss(T value, String json) {
        T copy;
        try {
            copy = read(json, false);
        } catch (IOException e) { // a receiver may have another class, so a sender need not be able to read its own
            return UnwrittenFields.withData(this, value).map(DataField::toString);
        }
        return RoundTrip.difference(this, value, copy).or(() -> emptyObject(copy, json));
    }

    private Optional<String> emptyObject(T value, String json) {
        return json.contains("{}")
                ? UnwrittenFields.ofEmptyObject(this, value).map(DataField::toString)
                : Optional.empty();
    }

    @Override
    public final T readExactly(byte[] bytes) throws IOException {
        return unlessRenamed(UTF_8.read(bytes), readForComparison(bytes));
    }

    @Override
    public final T readForComparison(byte[] bytes) throws IOException {
        String json = UTF_8.read(bytes);
        T value;
        try {
            value = read(json, true);
        } catch (IOException e) {
            value = read(json, false);
            requireNoFractionLost(json);
        }
        Optional<String> refusal =
                JsonTokens.rounded(json, show(value)).map(path -> "a number would be rounded" + where(path.stream()));
        if (refusal.isEmpty()) {
            refusal = emptyObject(value, json).map(field -> field + " is never written. " + REMEDY);
        }
        if (refusal.isPresent()) {
            throw unreadable(refusal.get());
        }
        keptOffsets.check(typeName, json, value);
        return value;
    }

    @Override
    public final boolean hasAllProperties(byte[] bytes) throws IOException {
        return JsonTokens.names(print(read(UTF_8.read(bytes), false), true))
                .containsAll(JsonTokens.names(UTF_8.read(bytes)));
    }

    @Override
    public final boolean hasSameProperties(byte[] bytes) throws IOException {
        return JsonTokens.names(print(readForComparison(bytes), true)).equals(JsonTokens.names(UTF_8.read(bytes)));
    }

    @Override
    public final boolean isEquivalent(byte[] first, byte[] second) throws IOException {
        return meaning(first).equals(meaning(second));
    }

    private String meaning(byte[] bytes) throws IOException {
        return SortedJson.of(
                JsonTokens.normalized(JsonTokens.withInstants(print(read(UTF_8.read(bytes), false), true))));
    }

    @Override
    public final Optional<String> renamedProperty(byte[] bytes) throws IOException {
        String given = UTF_8.read(bytes);
        return renamedProperty(given, read(given, false));
    }

    private T unlessRenamed(String json, T value) throws IOException {
        Optional<String> renamed = renamedProperty(json, value);
        if (renamed.isPresent()) {
            throw unreadable("'" + renamed.get() + "' is missing beside an unknown property, and would be 0 or false."
                    + " If it was renamed, add @JsonAlias. If it is optional, declare it as Long, Integer or Boolean,"
                    + " without an initial value");
        }
        return value;
    }

    private Optional<String> renamedProperty(String given, T value) {
        try {
            String written = SortedJson.of(print(value, true));
            if (written.equals(given)) {
                return Optional.empty();
            }
            Set<String> names = declaredNames();
            names.removeAll(StrictJson.computedNames(this));
            return RenamedProperties.find(tree(given), tree(written), names, aliases());
        } catch (IOException | RuntimeException e) { // a receiver need not be able to write its class
            return Optional.empty();
        }
    }

    @Override
    public final String format() {
        return TypeDescription.of(this, rootType);
    }

    @Override
    public final void requireStrict(byte[] bytes) throws IOException {
        StrictJson.check(this, bytes);
    }

    /** Jackson would reject 19.0 for an integer too. */
    private void requireNoFractionLost(String json) throws IOException {
        try {
            parse(JsonTokens.normalized(json), true);
        } catch (IOException | RuntimeException e) {
            throw unreadable("a number would lose its fraction" + where(path(e)));
        }
    }

    @Override
    public final T read(byte[] bytes) throws IOException {
        String json = UTF_8.read(bytes);
        T value = read(json, false);
        keptOffsets.check(typeName, json, value);
        return unlessRenamed(json, value);
    }

    private T read(String json, boolean isExact) throws IOException {
        T value;
        try {
            value = json.isBlank() || json.strip().equals("null") ? null : parse(json, isExact);
        } catch (IOException | RuntimeException e) {
            throw unreadable(reason(e) + where(path(e)));
        }
        if (value == null) {
            throw unreadable("it is empty or null");
        }
        return value;
    }

    /** Has no cause, because Jackson's messages quote the data. */
    private IOException unreadable(String reason) {
        return new IOException("The JSON cannot be read as " + typeName + ": " + reason);
    }

    /** Lets the mapper examine the type now, so that a wrong definition fails before the first transaction. */
    final Codec<T> checked() {
        try {
            parse("null", false);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("Jackson cannot read " + typeName + ": " + e.getMessage(), e);
        }
        beans.forEach(this::warn);
        return this;
    }

    /**
     * Does not fail at startup, because the application must still start, and cancel what it has stored with this type.
     */
    private void warn(Class<?> type, boolean canCreate) {
        ClassLayout layout = layout(type);
        if (!canCreate && !layout.hasOwnFormat()) {
            log.warn("The codec for {} cannot read what it writes: {}", typeName, cannotCreate(type));
        }
        for (DataField field : layout.unwritten()) {
            log.warn(
                    "The codec for {} does not write {}, and refuses values that lose it. {}", typeName, field, REMEDY);
        }
    }

    /** Does not fail at startup, because most applications need only the instant. */
    final void warnOfLostZone(String property) {
        if (lostZones.add(property)) {
            log.warn(
                    "The codec for {} keeps the instant of {}, but not its time zone. Its local date and hour may change."
                            + " If you compute with them, use the codec's default mapper, or send the zone in another"
                            + " property",
                    typeName,
                    property);
        }
    }

    /** Names only declared properties, because the keys of maps are data. */
    private String where(Stream<String> path) {
        String names = path.filter(declaredNames()::contains).collect(Collectors.joining("."));
        return names.isEmpty() ? "" : " (property '" + names + "')";
    }

    final Set<String> declaredNames() {
        return beans.keySet().stream()
                .flatMap(bean -> layout(bean).names().stream())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private Set<String> aliases() throws IOException {
        Set<String> aliases = new HashSet<>();
        for (Class<?> bean : beans.keySet()) {
            view(bean).members().stream()
                    .flatMap(member -> Stream.ofNullable(member.annotations().get(JsonAlias.class)))
                    .forEach(alias -> aliases.addAll(List.of(alias.value())));
        }
        return aliases;
    }

    final ClassLayout layout(Class<?> type) {
        return layouts.computeIfAbsent(type, same -> {
            try {
                return ClassLayout.of(type, ClassLayout.isOfJdk(type) ? MapperView.OPAQUE : view(type));
            } catch (IOException | RuntimeException e) { // the mapper may never have to write this class
                return ClassLayout.of(type, MapperView.OPAQUE);
            }
        });
    }

    /** Returns the sorted JSON of any object, for comparisons. Empty if the mapper cannot write it. */
    final String show(Object value) {
        try {
            return SortedJson.of(print(value, false));
        } catch (IOException | RuntimeException e) {
            return "";
        }
    }

    static void checkMapper(String format, boolean defaultTyping) {
        if (!"JSON".equals(format)) {
            throw new IllegalArgumentException("The mapper does not write JSON. Pass a JsonMapper");
        }
        if (defaultTyping) {
            throw new IllegalArgumentException(
                    "The mapper has default typing. Pass a mapper without it. " + NO_CLASS_NAMES);
        }
    }

    static IllegalArgumentException needsClassName(Class<?> type) {
        return new IllegalArgumentException(type.getName() + " needs the name of a class. " + NO_CLASS_NAMES);
    }

    static String cannotCreate(Class<?> type) {
        return "Jackson cannot create " + type.getName() + ". Check its constructors, its annotations and the"
                + " mapper's modules";
    }
}
