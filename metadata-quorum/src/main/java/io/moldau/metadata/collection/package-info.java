/// The immutable map of the metadata that listeners compare between images.
package io.moldau.metadata.collection;
