package io.moldau.benchmarks.groups;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/// Command-line arguments of the form `name=value`.
record LoadOptions(Map<String, String> values) {
    static LoadOptions of(String... arguments) {
        var values = new HashMap<String, String>();
        for (var argument : arguments) {
            int separator = argument.indexOf('=');
            if (separator < 0) {
                throw new IllegalArgumentException(argument + " is not NAME=VALUE");
            }
            values.put(argument.substring(0, separator), argument.substring(separator + 1));
        }
        return new LoadOptions(values);
    }

    String text(String name, String defaultValue) {
        return values.getOrDefault(name, defaultValue);
    }

    int number(String name, int defaultValue) {
        var value = values.get(name);
        return value == null ? defaultValue : Integer.parseInt(value);
    }

    String bootstrap() {
        return text("bootstrap", "127.0.0.1:9092");
    }

    InetSocketAddress broker() {
        var address = bootstrap();
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(
                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }
}
