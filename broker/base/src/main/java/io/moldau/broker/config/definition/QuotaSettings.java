package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the quota windows and the connection creation rate. The quotas themselves are set with
/// `moldau quotas`.
public final class QuotaSettings {
    public static final Setting CONNECTION_RATE =
            ofInt(
                            "max.connection.creation.rate",
                            Integer.MAX_VALUE,
                            "The maximum number of new connections per second that this node"
                                    + " accepts; further connections are delayed. With the prefix"
                                    + " listener.name.NAME. it limits one listener.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();

    public static final Setting QUOTA_WINDOW_NUM =
            ofInt(
                            "quota.window.num",
                            11,
                            "The number of quota windows. A client accumulates unused quota"
                                    + " for one window less than this number, but at least one"
                                    + " window, and may use it in a burst.")
                    .withValidator(Range.atLeast(1));
    public static final Setting QUOTA_WINDOW_SIZE_SECONDS =
            ofInt(
                            "quota.window.size.seconds",
                            1,
                            "The length of a quota window. It is also the maximum throttle"
                                    + " time for request_percentage.")
                    .withValidator(Range.atLeast(1));
    public static final Setting CONTROLLER_QUOTA_WINDOW_NUM =
            ofInt(
                            "controller.quota.window.num",
                            11,
                            "The number of windows for which a client accumulates unused"
                                    + " controller_mutation_rate quota.")
                    .withValidator(Range.atLeast(1));
    public static final Setting CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS =
            ofInt(
                            "controller.quota.window.size.seconds",
                            1,
                            "The length of a window for controller_mutation_rate.")
                    .withValidator(Range.atLeast(1));

    public static final List<Setting> ALL =
            List.of(
                    QUOTA_WINDOW_NUM,
                    QUOTA_WINDOW_SIZE_SECONDS,
                    CONTROLLER_QUOTA_WINDOW_NUM,
                    CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS,
                    CONNECTION_RATE);

    private QuotaSettings() {}
}
