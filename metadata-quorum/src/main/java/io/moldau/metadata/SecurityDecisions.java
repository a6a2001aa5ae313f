package io.moldau.metadata;

import io.moldau.metadata.MetadataCommand.AddAccessRule;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.MetadataCommand.ForgetTokens;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataCommand.RemoveAccessRule;
import io.moldau.metadata.MetadataCommand.SecurityCommand;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;

/// Checks the feature level and dispatches the commands for users, delegation tokens, ACLs and
/// quotas.
final class SecurityDecisions {
    private SecurityDecisions() {}

    static Decision decide(SecurityCommand command, ClusterImage image) {
        var tooEarly = FeatureDecisions.tooEarly(command, image);
        if (tooEarly != null) {
            return new Decision(image, tooEarly);
        }
        return switch (command) {
            case AlterUser alter -> UserDecisions.alter(alter, image);
            case EnsureUser ensure -> UserDecisions.ensure(ensure, image);
            case IssueToken issue -> TokenDecisions.issue(issue, image);
            case SetTokenExpiry set -> TokenDecisions.setExpiry(set, image);
            case ForgetTokens forget -> TokenDecisions.forget(forget, image);
            case AddAccessRule add -> AccessDecisions.add(add, image);
            case RemoveAccessRule remove -> AccessDecisions.remove(remove, image);
            case AlterQuotas alter -> QuotaDecisions.alter(alter, image);
        };
    }
}
