/// End-to-end tests of the default tier that share one cluster.
package io.moldau.chaos.features;
