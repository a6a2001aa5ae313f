package io.moldau.broker.net;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Shortens the error messages of a response that cannot be serialized. A string has at most 32,767
/// bytes, and a message that quotes a part of the request can exceed that.
@NullMarked
final class LongErrorMessages {
    /// A character needs up to three bytes.
    private static final int CHARS_MAX = Short.MAX_VALUE / 3;

    /// The explanation may precede or follow the quoted text, so both ends are kept.
    private static final int KEPT_CHARS = 500;

    private LongErrorMessages() {}

    /// Returns true if a message was shortened.
    static boolean shortenIn(@Nullable Object part) {
        boolean isShortened = false;
        if (part instanceof Collection<?> elements) {
            for (var element : elements) {
                isShortened |= shortenIn(element);
            }
        } else if (part instanceof Message message) {
            for (var field : message.getClass().getDeclaredFields()) {
                isShortened |= !Modifier.isStatic(field.getModifiers()) && shorten(message, field);
            }
        }
        return isShortened;
    }

    private static boolean shorten(Message owner, Field field) {
        try {
            field.setAccessible(true);
            var value = field.get(owner);
            if (value instanceof String text && text.length() > CHARS_MAX && isMessage(field)) {
                var end = text.substring(text.length() - KEPT_CHARS);
                field.set(owner, text.substring(0, KEPT_CHARS) + " ... " + end);
                return true;
            }
            return shortenIn(value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot access " + field, e);
        }
    }

    private static boolean isMessage(Field field) {
        return field.getName().endsWith("Message") || field.getName().equals("statusDetail");
    }
}
