/// A Java agent that makes a directory of a running node hang, respond slowly or appear nearly
/// full.
///
/// The agent intercepts the JDK's file operations just before their system calls, so it needs no
/// privileges and works with any version of the executable. It leaves nothing behind in the kernel.
@NullMarked
package io.moldau.chaos.agent;

import org.jspecify.annotations.NullMarked;
