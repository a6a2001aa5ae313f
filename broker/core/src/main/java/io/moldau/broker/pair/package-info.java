/// What a node of a standby pair tells its clients, depending on its cluster's role.
package io.moldau.broker.pair;
