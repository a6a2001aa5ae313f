package io.moldau.env;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// A line of Linux's mount table; see proc_pid_mountinfo(5).
///
/// @param device `major:minor`
/// @param source the directory of the file system that is mounted at `point`
/// @param point not a [Path], because it may have characters that the locale cannot encode
@NullMarked
public record Mount(
        String id,
        String parentId,
        String device,
        String source,
        String point,
        boolean isWritable,
        String type) {
    /// The mounts of this process.
    public static final Path TABLE = Path.of("/proc/self/mountinfo");

    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    public static List<Mount> readAll(Path table) throws IOException {
        // Unlike Files.lines, this accepts names that are not UTF-8 or have a carriage return.
        return Stream.of(new String(Files.readAllBytes(table), StandardCharsets.UTF_8).split("\n"))
                .filter(line -> !line.isEmpty())
                .map(Mount::parse)
                .toList();
    }

    public static Mount parse(String line) {
        var fields = List.of(line.split(" ", -1));
        return new Mount(
                fields.get(0),
                fields.get(1),
                fields.get(2),
                unescape(fields.get(3)),
                unescape(fields.get(4)),
                fields.get(5).startsWith("rw"),
                fields.get(fields.indexOf("-") + 1));
    }

    /// Replaces the octal escapes, such as `\040` for a space, which fstab(5) has too.
    public static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(code ->
                        Matcher.quoteReplacement(
                                Character.toString(Integer.parseInt(code.group(1), 8))));
    }
}
