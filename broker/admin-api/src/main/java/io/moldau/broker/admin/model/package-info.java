/// The requests and responses of the admin API, `/api/v1`.
///
/// The JSON form of a record is an object with a field for each component. A component that is
/// `@Nullable` may be null or absent. An enum constant is its name in lower case, and an [Exact]
/// number is a string. The names are a public interface: components may only be added, and an added
/// component must be nullable, a boolean or a collection.
@NullMarked
package io.moldau.broker.admin.model;

import org.jspecify.annotations.NullMarked;
