/// The background verification of the retained backups.
package io.moldau.broker.backup.verify;
