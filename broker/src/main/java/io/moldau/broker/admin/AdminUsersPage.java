package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.metadata.UserImage;
import java.util.Collection;
import java.util.function.Supplier;

/// Lists the users that are authorized for all operations, one per line and without a header. No
/// request of the Kafka protocol returns this information.
public final class AdminUsersPage {
    private AdminUsersPage() {}

    /// Returns the route `/admins`.
    public static Route route(Supplier<Collection<UserImage>> users) {
        return Route.of(
                "/admins",
                Route.Access.LOCAL_DIAGNOSTIC,
                () -> ApiRoutes.USERS.permission(),
                _ -> AdminResponse.text(200, of(users.get())));
    }

    private static String of(Collection<UserImage> users) {
        var page = new TsvWriter();
        users.stream().filter(UserImage::admin).map(UserImage::name).sorted().forEach(page::row);
        return page.text();
    }
}
