package io.moldau.broker.api.authz;

import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Builds the response to a denied ElectLeaders request. Since v1, the response has a top-level
/// error code in addition to the partition errors.
final class ElectLeadersErrorResponse {
    private ElectLeadersErrorResponse() {}

    static ElectLeadersResponseData of(
            AuthorizationContext<ElectLeadersRequestData, ElectLeadersResponseData> context,
            ElectLeadersRequestData request,
            Errors error) {
        var response = context.errorResponse(request, error);
        return context.client().apiVersion() == 0 ? response : response.setErrorCode(error.code());
    }
}
