package io.moldau.broker.jmx;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Message;

/// Finds the error codes at all levels of any response, through the accessors of its generated
/// class.
final class ErrorCodes {
    private static final ClassValue<Accessors> ACCESSORS =
            new ClassValue<>() {
                @Override
                protected Accessors computeValue(Class<?> type) {
                    return new Accessors(
                            accessors(
                                    type,
                                    short.class,
                                    method ->
                                            method.getReturnType() == short.class
                                                    && method.getName()
                                                            .matches("errorCode|\\w+ErrorCode")),
                            accessors(
                                    type,
                                    Collection.class,
                                    method ->
                                            Collection.class.isAssignableFrom(
                                                            method.getReturnType())
                                                    && !method.getName()
                                                            .equals("unknownTaggedFields")));
                }
            };

    private record Accessors(List<MethodHandle> codes, List<MethodHandle> collections) {}

    private ErrorCodes() {}

    private static List<MethodHandle> accessors(
            Class<?> type, Class<?> result, Predicate<Method> condition) {
        var handles = new ArrayList<MethodHandle>();
        for (var method : type.getMethods()) {
            if (method.getParameterCount() == 0 && condition.test(method)) {
                try {
                    handles.add(
                            MethodHandles.publicLookup()
                                    .unreflect(method)
                                    .asType(MethodType.methodType(result, Message.class)));
                } catch (IllegalAccessException _) {
                    // The accessors of generated classes are public, so this is not a field.
                }
            }
        }
        return handles;
    }

    static void forEach(Message message, IntConsumer consumer) {
        try {
            visit(message, consumer);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("an accessor threw a checked exception", e);
        }
    }

    private static void visit(Message message, IntConsumer consumer) throws Throwable {
        var accessors = ACCESSORS.get(message.getClass());
        for (var code : accessors.codes()) {
            consumer.accept((short) code.invokeExact(message));
        }
        for (var collection : accessors.collections()) {
            var elements = (Collection<?>) collection.invokeExact(message);
            if (elements == null) {
                continue;
            }
            for (var element : elements) {
                if (!(element instanceof Message nested)) {
                    break;
                }
                visit(nested, consumer);
            }
        }
    }
}
