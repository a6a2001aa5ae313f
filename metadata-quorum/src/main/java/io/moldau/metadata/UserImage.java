package io.moldau.metadata;

import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;

/// A user stored in the cluster metadata.
///
/// @param credentials the SCRAM credentials; never empty
/// @param admin true for a super user, which is authorized for all operations regardless of ACLs
public record UserImage(
        String name, Map<ScramMechanism, SaltedCredential> credentials, boolean admin) {}
