/// Tests of the Helm chart and the manifest that is generated from it. They need no container
/// engine: an API server stores the objects, and processes stand in for the containers.
package io.moldau.chaos.kubernetes;
