package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataCommand.KeepAdministrator;
import io.moldau.metadata.MetadataCommand.RemoveExpiredTokens;
import io.moldau.metadata.MetadataCommand.SecurityCommand;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;

/// Checks the feature level and dispatches the commands for users, delegation tokens, ACLs and
/// quotas.
public final class SecurityDecisions {
    private SecurityDecisions() {}

    public static Decision decide(SecurityCommand command, ClusterImage image) {
        var rejection = FeatureDecisions.checkSupported(command, image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        return switch (command) {
            case AlterUser alter -> UserDecisions.alter(alter, image);
            case EnsureUser ensure -> UserDecisions.ensure(ensure, image);
            case IssueToken issue -> TokenDecisions.issue(issue, image);
            case SetTokenExpiry set -> TokenDecisions.setExpiry(set, image);
            case RemoveExpiredTokens removeExpired ->
                    TokenDecisions.removeExpired(removeExpired, image);
            case CreateAcl add -> AclDecisions.create(add, image);
            case DeleteAcl remove -> AclDecisions.delete(remove, image);
            case AlterQuotas alter -> QuotaDecisions.alter(alter, image);
            case KeepAdministrator keep -> keepAdministrator(keep, image);
        };
    }

    private static Decision keepAdministrator(KeepAdministrator command, ClusterImage image) {
        var decision = decide(command.change(), image);
        return command.remaining().existsIn(decision.image())
                ? decision
                : Decision.rejected(
                        image,
                        KeepAdministrator.CONFLICT,
                        "A concurrent change has removed another administrator.");
    }
}
