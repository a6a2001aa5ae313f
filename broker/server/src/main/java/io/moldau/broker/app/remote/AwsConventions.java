package io.moldau.broker.app.remote;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.CommonSettings;
import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.location.StoreRole;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Keeps an upgrade from changing the endpoint or the identity with which a cluster uses a bucket.
///
/// Version 0.3.0 ignored most of AWS's variables, and all of a profile but its key. Nodes up to
/// 0.5.0 could go on doing so, which their reports in the metadata show.
@NullMarked
public final class AwsConventions {
    private static final Set<String> VARIABLES_ALWAYS_READ =
            Set.of(
                    "AWS_REGION",
                    "AWS_DEFAULT_REGION",
                    "AWS_ACCESS_KEY_ID",
                    "AWS_SECRET_ACCESS_KEY",
                    "AWS_SESSION_TOKEN",
                    "AWS_WEB_IDENTITY_TOKEN_FILE",
                    "AWS_ROLE_ARN");

    private AwsConventions() {}

    /// @param image has the reports from before this start
    /// @throws InvalidSettingException if what the node ignored may now change its access to a
    ///   bucket, and the operator has not accepted that
    public static void check(
            BrokerConfig config, ClusterImage image, Map<String, String> variables) {
        if (!CommonSettings.ignoredAwsConventions(config.nodeId(), image)
                || Boolean.parseBoolean(
                        config.originals().get(ObjectStoreSettings.AWS_CONVENTIONS))) {
            return;
        }
        var settings = ObjectStoreSetup.settingsOf(config);
        checkStore(StoreRole.OWN, settings.getOrDefault(StoreConfig.URL, ""), settings, variables);
        // The stores that a restore still reads.
        var state = image.backups().state();
        checkStore(StoreRole.SOURCE, state.getRestore().getSource().getUrl(), settings, variables);
        for (var inheritance : state.getInheritancesList()) {
            checkStore(StoreRole.SOURCE, inheritance.getSource().getUrl(), settings, variables);
        }
    }

    private static void checkStore(
            StoreRole role,
            String url,
            Map<String, String> settings,
            Map<String, String> variables) {
        if (!url.strip().startsWith("s3:")) {
            return;
        }
        var alwaysRead = new HashMap<>(variables);
        alwaysRead.keySet().retainAll(VARIABLES_ALWAYS_READ);
        var access = access(role, url, settings, variables);
        boolean namesProfile =
                settings.keySet().stream().anyMatch(name -> name.contains(".s3.credentials."));
        if (namesProfile || !access.equals(access(role, url, settings, alwaysRead))) {
            throw new InvalidSettingException(
                    "This cluster has used %s without most of AWS's variables and profile properties, which now always apply and select %s. If that is right, start once with --override %s=true. Otherwise remove them from the node's environment or profile first."
                            .formatted(url, access, ObjectStoreSettings.AWS_CONVENTIONS));
        }
    }

    private static String access(
            StoreRole role,
            String url,
            Map<String, String> settings,
            Map<String, String> variables) {
        try {
            return StoreConfig.of(role, url, settings, variables).access();
        } catch (IllegalArgumentException invalid) {
            return "an invalid value (%s)".formatted(invalid.getMessage());
        }
    }
}
