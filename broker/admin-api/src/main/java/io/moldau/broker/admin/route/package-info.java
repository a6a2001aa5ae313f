/// The route table of the admin API, and what is derived from it: the binding of requests and the
/// OpenAPI description. The server and the command line share it.
@NullMarked
package io.moldau.broker.admin.route;

import org.jspecify.annotations.NullMarked;
