#!/bin/sh
# Runs the installed Maven on JDK 25 or later if one is found, because the formatter requires it. The build locates a
# JDK 25 for compilation regardless of the JDK that runs Maven. This script downloads nothing.

here=$(dirname "$(readlink -f "$0")")

is_supported_jdk() {
    [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
    [ "${version:-0}" -ge 25 ]
}

maven=$(command -v mvn)
[ -n "$maven" ] || [ ! -x "$MAVEN_HOME/bin/mvn" ] || maven=$MAVEN_HOME/bin/mvn
if [ -z "$maven" ]; then
    echo "mvnw: needs Maven 3.8.7 or later, but mvn is not on the PATH; install it, for example with: apt-get install maven" >&2
    exit 1
fi

on_path=$(readlink -f "$(command -v javac 2>/dev/null)" 2>/dev/null)
for home in "$JAVA_HOME" "${on_path%/bin/javac}" /usr/lib/jvm/* /usr/java/* /opt/* /usr/local/*jdk* \
    "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*; do
    if [ -n "$home" ] && is_supported_jdk "$home"; then
        export JAVA_HOME="$home"
        break
    fi
done
# Suppress JDK 25's warnings about Unsafe and native access in Maven's own libraries.
if [ -n "$JAVA_HOME" ] && is_supported_jdk "$JAVA_HOME"; then
    export MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED $MAVEN_OPTS"
fi
# The compiler and the formatter run in Maven's JVM, where throughput matters and pauses do not.
case "$MAVEN_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS" in
    *-XX:+Use*GC*) ;;
    *) export MAVEN_OPTS="-XX:+UseParallelGC $MAVEN_OPTS" ;;
esac
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
    export MAVEN_OPTS="-XX:+UseTransparentHugePages $MAVEN_OPTS"
fi
cd "$here" || exit 1
exec "$maven" "$@"
