package io.moldau.broker.api.security;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.UserImage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;

/// `DescribeUserScramCredentials`, API key 50, version 0 (KIP-554).
///
/// Returns each user's mechanisms and iteration counts, and nothing from which a password could be
/// derived. A null or empty user list means all users.
public record DescribeUserScramCredentialsHandler(MetadataAccess metadata)
        implements RequestHandler<
                DescribeUserScramCredentialsRequestData, DescribeUserScramCredentialsResponseData> {
    @Override
    public CompletableFuture<DescribeUserScramCredentialsResponseData> handle(
            RequestContext context, DescribeUserScramCredentialsRequestData request) {
        var image = metadata.image();
        var response = new DescribeUserScramCredentialsResponseData();
        countRequestedUsers(request.users(), image)
                .forEach((name, occurrences) ->
                        response.results()
                                .add(
                                        occurrences == 1
                                                ? describe(name, image.user(name))
                                                : userError(
                                                        name,
                                                        Errors.DUPLICATE_RESOURCE,
                                                        "The request contains the user '%s' more than once."
                                                                .formatted(name))));
        return CompletableFuture.completedFuture(response);
    }

    private static Map<String, Integer> countRequestedUsers(
            Collection<UserName> requested, ClusterImage image) {
        var occurrences = new LinkedHashMap<String, Integer>();
        if (requested == null || requested.isEmpty()) {
            new TreeSet<>(image.users().keySet()).forEach(name -> occurrences.put(name, 1));
        } else {
            requested.forEach(user -> occurrences.merge(user.name(), 1, Integer::sum));
        }
        return occurrences;
    }

    private static DescribeUserScramCredentialsResult describe(String name, UserImage user) {
        if (user == null) {
            return userError(
                    name,
                    Errors.RESOURCE_NOT_FOUND,
                    "The user '%s' has no SCRAM credential.".formatted(name));
        }
        var result = new DescribeUserScramCredentialsResult().setUser(name);
        new TreeMap<>(user.credentials())
                .forEach((mechanism, credential) ->
                        result.credentialInfos()
                                .add(
                                        new CredentialInfo()
                                                .setMechanism(mechanism.type())
                                                .setIterations(credential.iterations())));
        return result;
    }

    private static DescribeUserScramCredentialsResult userError(
            String name, Errors error, String message) {
        return new DescribeUserScramCredentialsResult()
                .setUser(name)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    public DescribeUserScramCredentialsResponseData errorResponse(
            DescribeUserScramCredentialsRequestData request, Errors error, String message) {
        var response =
                new DescribeUserScramCredentialsResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(message);
        if (request.users() != null) {
            // As in Kafka, these results do not name their users.
            request.users().forEach(_ -> response.results().add(userError("", error, message)));
        }
        return response;
    }
}
