package io.moldau.broker.jmx;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;
import org.jspecify.annotations.Nullable;

/// An MBean whose attributes are computed from one source object when they are read.
record ReadOnlyMBean<T>(Schema<T> schema, T source) implements DynamicMBean {

    /// @param value returns null while the value is unknown
    record Getter<T>(String name, Class<?> type, Function<T, ?> value) {
        <S> Getter<S> from(Function<S, T> part) {
            return new Getter<>(name, type, part.andThen(value));
        }
    }

    /// The attributes of one kind of MBean, which all of its instances share.
    static final class Schema<T> {
        private final Map<String, Getter<T>> getters;
        private final MBeanInfo info;

        Schema(List<Getter<T>> attributes) {
            getters = attributes.stream().collect(Collectors.toMap(Getter::name, getter -> getter));
            var infos =
                    attributes.stream()
                            .map(getter ->
                                    new MBeanAttributeInfo(
                                            getter.name(),
                                            getter.type().getName(),
                                            getter.name(),
                                            true,
                                            false,
                                            false))
                            .toArray(MBeanAttributeInfo[]::new);
            info =
                    new MBeanInfo(
                            ReadOnlyMBean.class.getName(), "A metric", infos, null, null, null);
        }
    }

    @Override
    public @Nullable Object getAttribute(String name) throws AttributeNotFoundException {
        var getter = schema.getters.get(name);
        if (getter == null) {
            throw new AttributeNotFoundException("No such attribute: " + name);
        }
        return getter.value().apply(source);
    }

    @Override
    public AttributeList getAttributes(String[] names) {
        var values = new AttributeList(names.length);
        for (var name : names) {
            var getter = schema.getters.get(name);
            var value = getter == null ? null : getter.value().apply(source);
            if (value != null) {
                values.add(new Attribute(name, value));
            }
        }
        return values;
    }

    @Override
    public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
        throw new AttributeNotFoundException("Read-only attribute: " + attribute.getName());
    }

    @Override
    public AttributeList setAttributes(AttributeList attributes) {
        return new AttributeList();
    }

    @Override
    public Object invoke(String operation, Object[] arguments, String[] signature)
            throws ReflectionException {
        throw new ReflectionException(new NoSuchMethodException(operation));
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        return schema.info;
    }
}
