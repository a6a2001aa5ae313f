/// The forced promotion of a pair's cluster. The leaders find where their logs leave the last cut,
/// the controller has them rewound, and the leaders end the open transactions.
package io.moldau.broker.link.promote;
