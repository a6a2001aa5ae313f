package io.moldau.broker.guard;

import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Builds the response to a denied ElectLeaders request. Since v1, the response has a top-level
/// error code in addition to the partition errors.
final class ElectLeadersRefusal {
    private ElectLeadersRefusal() {}

    static ElectLeadersResponseData of(
            Call<ElectLeadersRequestData, ElectLeadersResponseData> call,
            ElectLeadersRequestData request,
            Errors error) {
        var refusal = call.refusal(request, error);
        return call.client().apiVersion() == 0 ? refusal : refusal.setErrorCode(error.code());
    }
}
