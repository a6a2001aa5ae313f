package io.moldau.cli.apply;

import io.moldau.cli.apply.file.Setup;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The part of a request that makes one change.
@NullMarked
sealed interface Operation {
    record CreateTopic(NewTopic topic) implements Operation {}

    record AddPartitions(String topic, int total) implements Operation {}

    /// The id keeps it from deleting a newer topic of the same name.
    record DeleteTopic(Uuid id) implements Operation {}

    /// @param value null to remove the setting
    record AlterSetting(ConfigResource resource, String name, @Nullable String value)
            implements Operation {}

    /// @param value null to remove the quota
    record AlterQuota(QuotaEntity entity, QuotaKey key, @Nullable Double value)
            implements Operation {}

    record CreateAcl(AclBinding acl) implements Operation {}

    record DeleteAcl(AclBinding acl) implements Operation {}

    record SetPassword(Setup.User user) implements Operation {}

    record DeletePassword(String user, List<ScramMechanism> mechanisms) implements Operation {}

    /// @param value null to remove the setting
    record ConfigureSubject(String subject, String name, @Nullable Object value)
            implements Operation {}

    record RegisterSchema(Setup.Subject subject, Setup.Version version) implements Operation {}

    record DeleteSubject(String subject) implements Operation {}
}
