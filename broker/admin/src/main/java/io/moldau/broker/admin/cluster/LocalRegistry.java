package io.moldau.broker.admin.cluster;

import io.moldau.broker.admin.model.SchemaModel.SubjectDetail;
import io.moldau.broker.admin.model.SchemaModel.SubjectRequest;
import io.moldau.broker.admin.model.SchemaModel.SubjectSummary;
import io.moldau.broker.text.TextContent;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// This node's schema registry, as the admin API calls it. The methods block, and throw
/// `ApiException`, whose code is then Confluent's number.
@NullMarked
public interface LocalRegistry {
    /// Returns the body of the response to a request of Confluent's API.
    ///
    /// @param call null for a read of the node itself, which has all permissions
    TextContent forward(@Nullable ApiCall call, String method, String target, String body);

    List<SubjectSummary> subjects(ApiCall call);

    SubjectDetail describe(ApiCall call, SubjectRequest request);
}
