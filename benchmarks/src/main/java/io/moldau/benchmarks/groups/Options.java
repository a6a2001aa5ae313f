package io.moldau.benchmarks.groups;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/// Command-line arguments of the form `name=value`.
record Options(Map<String, String> values) {
    static Options of(String... arguments) {
        var values = new HashMap<String, String>();
        for (var argument : arguments) {
            int sign = argument.indexOf('=');
            if (sign < 0) {
                throw new IllegalArgumentException(argument + " is not NAME=VALUE");
            }
            values.put(argument.substring(0, sign), argument.substring(sign + 1));
        }
        return new Options(values);
    }

    String text(String name, String otherwise) {
        return values.getOrDefault(name, otherwise);
    }

    int number(String name, int otherwise) {
        var value = values.get(name);
        return value == null ? otherwise : Integer.parseInt(value);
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
