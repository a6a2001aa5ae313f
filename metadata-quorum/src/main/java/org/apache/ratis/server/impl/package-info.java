/// Moldau's corrections to Apache Ratis 3.3.0. These classes are not part of Ratis: they are in its
/// package because they use its package-private classes.
///
/// The build (`src/main/build/PatchRatis.java`) redirects single calls in Ratis to their static
/// methods. Each method takes the receiver and the arguments of the call that it replaces. Sections
/// refer to Ongaro's thesis, "Consensus: Bridging Theory and Practice".
package org.apache.ratis.server.impl;
