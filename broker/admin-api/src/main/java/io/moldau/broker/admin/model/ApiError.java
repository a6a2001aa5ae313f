package io.moldau.broker.admin.model;

/// The body of a response whose status is not 200.
///
/// @param code the name of a Kafka error, such as `TOPIC_AUTHORIZATION_FAILED`, or one of the
///   constants of this class
public record ApiError(String code, String message) {
    /// The node does not serve the schema registry.
    public static final String NO_REGISTRY = "NO_REGISTRY";

    /// Status 401, or 403 for the console: the request has no valid credentials or session.
    public static final String AUTHENTICATION_REQUIRED = "AUTHENTICATION_REQUIRED";

    /// Status 401, or 403 for the console: the credentials are wrong.
    public static final String AUTHENTICATION_FAILED = "AUTHENTICATION_FAILED";

    /// Status 403: the cluster has no authentication, and the client is on another machine.
    public static final String LOCAL_ONLY = "LOCAL_ONLY";

    /// Status 403: the client is on another machine and does not use TLS.
    public static final String TLS_REQUIRED = "TLS_REQUIRED";

    /// Status 403: the `Host` header does not name the node.
    public static final String HOST_REJECTED = "HOST_REJECTED";

    /// Status 403: a page of another origin sent the request.
    public static final String ORIGIN_REJECTED = "ORIGIN_REJECTED";

    /// Status 403: a change lacks the session's token.
    public static final String TOKEN_REQUIRED = "TOKEN_REQUIRED";

    /// Status 404 or 405: the API has no such route.
    public static final String UNKNOWN_ROUTE = "UNKNOWN_ROUTE";

    /// Status 429: the response has a `Retry-After` header.
    public static final String TOO_MANY_REQUESTS = "TOO_MANY_REQUESTS";

    /// Status 409: the node has already received a change with this request id.
    public static final String REPEATED_REQUEST = "REPEATED_REQUEST";

    /// Status 409: the object is no longer the one that the request says its user has seen.
    public static final String CHANGED_SINCE_SHOWN = "CHANGED_SINCE_SHOWN";

    /// Status 409: a change of settings deletes stored records, and lacks `deleteRecords`.
    public static final String DELETES_RECORDS = "DELETES_RECORDS";

    /// Status 409: a later redrive of the group has replaced this one.
    public static final String REDRIVE_CONFLICT = "REDRIVE_CONFLICT";

    /// Status 409: it is no longer known which records an interrupted redrive has sent.
    public static final String REDRIVE_UNCONFIRMED = "REDRIVE_UNCONFIRMED";

    /// Status 409: a dead letter has neither a copy of its record nor a topic id.
    public static final String REDRIVE_UNVERIFIED = "REDRIVE_UNVERIFIED";
}
