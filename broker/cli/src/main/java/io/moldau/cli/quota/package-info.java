/// `moldau quotas`. It uses only Kafka's requests, so it also works with a Kafka cluster.
package io.moldau.cli.quota;
