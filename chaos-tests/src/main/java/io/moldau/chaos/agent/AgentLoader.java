package io.moldau.chaos.agent;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.nio.file.Path;

/// Loads an agent into another JVM. It is a separate class because a JRE lacks the types it uses.
final class AgentLoader {
    private AgentLoader() {}

    static void load(long pid, Path jar, String arguments) throws IOException {
        try {
            var machine = VirtualMachine.attach(Long.toString(pid));
            try {
                machine.loadAgent(jar.toString(), arguments);
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException
                | AgentLoadException
                | AgentInitializationException e) {
            throw new IOException(
                    "cannot load the disk agent into process %s: %s".formatted(pid, e), e);
        }
    }
}
