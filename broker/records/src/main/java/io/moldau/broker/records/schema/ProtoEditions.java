package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.FeatureSet;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Reads the editions 2023 and 2024. The parser knows only `syntax`, so their keywords are first
/// rewritten as options:
///
///     edition = "2024";       syntax = "proto3"; option edition = "2024";
///     export message A {      message A { option visibility = export;
///     reserved a, b;          reserved "a", "b";
///     import option "a";      import "a";
@NullMarked
public final class ProtoEditions {
    public static final String EDITION = "edition";
    public static final String VISIBILITY = "visibility";

    static final String FEATURES = "features";

    private static final Pattern START = Pattern.compile("\\s*+(?=edition\\s*+=)");
    private static final Pattern KEYWORD =
            Pattern.compile(
                    """
                    "(?:[^"\\\\]|\\\\.)*+"?|'(?:[^'\\\\]|\\\\.)*+'?
                    |(?<=[;{}])(\\s*+)(?:
                      (export|local)(\\s++(?:message|enum)\\s++\\w++\\s*+\\{)
                      |reserved(\\s++[A-Za-z_][\\w\\s,]*+;)
                      |import(\\s++)option\\b)
                    |\\bfeatures\\.(?=\\()
                    """,
                    Pattern.COMMENTS | Pattern.DOTALL);

    private ProtoEditions() {}

    /// @param code has no comments
    static String forParser(String code) {
        return START.matcher(code).lookingAt()
                ? "syntax = \"proto3\"; option "
                        + KEYWORD.matcher(code)
                                .replaceAll(found -> Matcher.quoteReplacement(rewrite(found)))
                : code;
    }

    private static String rewrite(MatchResult found) {
        var space = found.group(1);
        if (space == null) {
            return found.group().startsWith(FEATURES) ? FEATURES + " ." : found.group();
        }
        if (found.group(2) != null) {
            return "%s%s option %s = %s;"
                    .formatted(space, found.group(3), VISIBILITY, found.group(2));
        }
        return found.group(4) != null
                ? space + "reserved" + found.group(4).replaceAll("\\w++", "\"$0\"")
                : space + "import" + found.group(5);
    }

    /// Returns the name of an edition, such as 2023.
    ///
    /// @throws IllegalArgumentException if it is not supported
    public static String nameOf(Edition edition) {
        var name = edition.name().replace("EDITION_", "");
        var _ = named(name);
        return name;
    }

    private static Edition named(String name) {
        return switch (name) {
            case "2023" -> Edition.EDITION_2023;
            case "2024" -> Edition.EDITION_2024;
            default ->
                    throw new IllegalArgumentException(
                            "its edition is %s, and only 2023 and 2024 are supported"
                                    .formatted(quote(name)));
        };
    }

    static Optional<Edition> editionOf(List<OptionElement> options) {
        return valueOf(EDITION, options).map(ProtoEditions::named);
    }

    public static Optional<SymbolVisibility> visibilityOf(List<OptionElement> options) {
        return valueOf(VISIBILITY, options)
                .map(name ->
                        SymbolVisibility.valueOf("VISIBILITY_" + name.toUpperCase(Locale.ROOT)));
    }

    private static Optional<String> valueOf(String name, List<OptionElement> options) {
        return options.stream()
                .filter(option -> !option.isParenthesized() && option.getName().equals(name))
                .map(option -> option.getValue().toString())
                .findFirst();
    }

    /// Passes the features among the options to `target`, if there are any. A file without an
    /// edition can have features too: that is how Confluent's Java client spells an edition.
    static void readFeatures(List<OptionElement> options, Consumer<FeatureSet> target) {
        if (options.isEmpty()) {
            return;
        }
        var features = FeatureSet.newBuilder();
        for (var option : options) {
            var name = option.isParenthesized() ? "" : option.getName();
            if (name.startsWith(FEATURES + ".")) {
                set(features, name.substring(FEATURES.length() + 1), option.getValue());
            } else if (name.equals(FEATURES) && option.getValue() instanceof OptionElement part) {
                set(features, part.getName(), part.getValue());
            } else if (name.equals(FEATURES) && option.getValue() instanceof Map<?, ?> parts) {
                parts.forEach((key, value) -> set(features, key.toString(), value));
            }
        }
        if (!features.getAllFields().isEmpty()) {
            target.accept(features.build());
        }
    }

    /// The features of a language, such as `(pb.cpp)`, do not affect the encoding.
    private static void set(FeatureSet.Builder features, String name, Object value) {
        var field = FeatureSet.getDescriptor().findFieldByName(name);
        if (field != null && field.getType() == FieldDescriptor.Type.ENUM) {
            var text =
                    (value instanceof OptionElement.OptionPrimitive word ? word.getValue() : value)
                            .toString();
            var constant =
                    text.matches("[0-9]{1,9}")
                            ? field.getEnumType().findValueByNumber(Integer.parseInt(text))
                            : field.getEnumType().findValueByName(text);
            if (constant != null) {
                features.setField(field, constant);
            }
        }
    }
}
