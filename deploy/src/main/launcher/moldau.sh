#!/bin/sh
# The launcher of the single-file executable: finds a Java runtime, sizes the JVM for the machine and runs the jar that
# is appended to this script.
#
# Exit status 7 means that no supported Java version was found. docs/reference/commands.md lists the other statuses.
#
#   MOLDAU_JAVA_HOME     the Java installation to use; takes precedence over the directory moldau-runtime beside this
#                        file, JAVA_HOME, PATH and the default directories
#   MOLDAU_JAVA_FOLDERS  directories to search for Java installations instead of the default ones
#   MOLDAU_JVM_OPTS      additional JVM options, passed after the launcher's own
#   KAFKA_OPTS           additional JVM options, passed before MOLDAU_JVM_OPTS; KAFKA_OPTS_FILE reads them from a file
#   KAFKA_HEAP_OPTS      heap options; replace those derived from the machine's memory
#   JMX_PORT             the remote JMX port of a node; also KAFKA_JMX_PORT, KAFKA_JMX_OPTS and KAFKA_JMX_HOSTNAME
#   MOLDAU_JMX=off       ignore these, and the Java agents and JMX options in KAFKA_OPTS
#   CLASSPATH            plug-in jars, searched after Moldau's own classes
#   MOLDAU_AOT=off       neither use nor create the caches that shorten startup and warm-up

# The kernel discards a signal for which the first process of a container has no handler, and the JVM installs its own
# only after a while. So this shell stays that process, and passes the signals on.
if [ $$ = 1 ]; then
    child='' signal=''
    pass_on() {
        signal=$1
        [ -z "$child" ] || kill -s "$1" "$child" 2>/dev/null
    }
    trap 'pass_on TERM' TERM INT HUP
    trap 'pass_on QUIT' QUIT
    exec 3<&0
    /bin/sh "$0" "$@" <&3 3<&- &
    child=$!
    [ -z "$signal" ] || pass_on "$signal"
    while :; do
        signal=''
        wait "$child"
        status=$?
        # A signal ends the wait early. A second wait still returns the child's status.
        [ -n "$signal" ] || exit $status
    done
fi

java_min_version=25
# The build replaces this with 16 digits of the jar's checksum.
build_id=0000000000000000
processors=''

# Sets java_bin and java_id and succeeds if directory $1 contains a supported Java version.
try_java() {
    [ -x "$1/bin/java" ] || return 1
    version='' vendor='' arch='' runtime=''
    if [ -r "$1/release" ]; then
        while IFS='=' read -r key value; do
            case $key in
                JAVA_RUNTIME_VERSION) runtime=$value ;;
                JAVA_VERSION) version=$value ;;
                IMPLEMENTOR) vendor=$value ;;
                OS_ARCH) arch=$value ;;
            esac
        done <"$1/release"
    else
        version=$("$1/bin/java" -version 2>&1 | sed -n 's/.*version "\([^"]*\)".*/\1/p')
    fi
    version=${version#\"}
    major=${version%%[!0-9]*}
    [ "${major:-0}" -ge "$java_min_version" ] || return 1
    java_bin=$1/bin/java
    java_id="${runtime:-$version}-$vendor-$arch"
}

# Tries the installation of the java on the PATH, following symbolic links.
try_path() {
    found=$(command -v java) || return 1
    found=$(readlink -f "$found" 2>/dev/null) || return 1
    try_java "${found%/bin/java}"
}

# Tries the installations in the directories $@.
try_folders() {
    for folder; do
        for home in "$folder"/*; do
            [ -d "$home/Contents/Home" ] && home=$home/Contents/Home
            try_java "$home" && return
        done
    done
    return 1
}

find_java() {
    if [ -n "$MOLDAU_JAVA_HOME" ]; then
        try_java "$MOLDAU_JAVA_HOME" && return
        echo "moldau: ignoring MOLDAU_JAVA_HOME, because $MOLDAU_JAVA_HOME has no Java $java_min_version or later; correct or unset it." >&2
    fi
    for home in "${self%/*}/moldau-runtime" "$JAVA_HOME"; do
        [ -n "$home" ] && try_java "$home" && return
    done
    try_path && return
    if [ -n "${MOLDAU_JAVA_FOLDERS+set}" ]; then
        # shellcheck disable=SC2086
        try_folders $MOLDAU_JAVA_FOLDERS && return
    else
        try_folders /usr/lib/jvm /usr/java /opt /opt/* /usr/local /usr/local/java "$HOME/.sdkman/candidates/java" \
            "$HOME/.jdks" "$HOME/.local/share/mise/installs/java" /Library/Java/JavaVirtualMachines \
            "$HOME/Library/Java/JavaVirtualMachines" /opt/homebrew/opt /usr/local/opt /home/linuxbrew/.linuxbrew/opt && return
    fi
    echo "moldau: needs Java $java_min_version or later, but none was found in JAVA_HOME, on the PATH or in the default directories;" \
        "install one (a JRE is enough) or set MOLDAU_JAVA_HOME to its directory." >&2
    exit 7
}

# Lowers memory_mb to the limit in file $1. A value of 16 or more digits means no limit.
lower_memory_to() {
    [ -r "$1" ] && read -r limit <"$1" || return 0
    case $limit in
        '' | *[!0-9]* | ????????????????*) return 0 ;;
    esac
    [ $((limit / 1048576)) -lt "$memory_mb" ] && memory_mb=$((limit / 1048576))
    return 0
}

# Sets memory_mb to the lowest of the machine's memory and the limits of this process's cgroups.
find_memory() {
    memory_mb=2048
    if [ -r /proc/meminfo ]; then
        while read -r key value _; do
            [ "$key" = MemTotal: ] && memory_mb=$((value / 1024)) && break
        done </proc/meminfo
    elif bytes=$(PATH=$PATH:/usr/sbin && sysctl -n hw.memsize 2>/dev/null); then
        memory_mb=$((bytes / 1048576))
    fi
    [ -r /proc/self/cgroup ] || return 0
    while IFS=: read -r _ controllers group; do
        case ",$controllers," in
            ,,) root=/sys/fs/cgroup files='memory.max memory.high' ;;
            *,memory,*) root=/sys/fs/cgroup/memory files=memory.limit_in_bytes ;;
            *) continue ;;
        esac
        while :; do
            for file in $files; do lower_memory_to "$root${group%/}/$file"; done
            [ -n "${group%/}" ] || break
            group=${group%/*}
        done
    done </proc/self/cgroup
}

# Prints $1, clamped to the range from $2 to $3.
clamp() {
    if [ "$1" -lt "$2" ]; then echo "$2"; elif [ "$1" -gt "$3" ]; then echo "$3"; else echo "$1"; fi
}

# The heap is at most a quarter of the memory up to 2 GB, and an eighth above that, which leaves the rest for the page
# cache. Unused heap is returned to the operating system. A heap below 512 MB holds too little for long pauses, so it
# uses the Serial collector, which needs the least memory (docs/internals/decisions/0026-g1-and-background-snapshots.md).
broker_options() {
    find_memory
    heap=$(clamp $((memory_mb / 4)) 64 "$(clamp $((memory_mb / 8)) 2048 16384)")
    direct=$(clamp $((heap / 2)) 64 8192)
    options="-Xms24m -Xmx${heap}m -XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=40 -XX:MaxDirectMemorySize=${direct}m"
    [ -n "$KAFKA_HEAP_OPTS" ] && options=$KAFKA_HEAP_OPTS
    options="$options -XX:+ExitOnOutOfMemoryError -XX:ReservedCodeCacheSize=64m -Dmoldau.memory=$memory_mb"
    [ "$heap" -lt 512 ] || collector='-XX:+UseG1GC -XX:MaxGCPauseMillis=20'
    limit_inlining
}

has_few_processors() {
    [ "${processors:=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)}" -le 4 ]
}

# On few processors, the JIT compiler takes up to half of the CPU time for minutes. Less inlining halves its work.
limit_inlining() {
    if has_few_processors; then
        options="$options -XX:FreqInlineSize=80 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=9"
    fi
}

# With the profiles of the AOT cache, the JVM would compile during the start what only the start needs, which on few
# processors costs more CPU time than the start itself. These options make it check a method's counters less often.
defer_compilation() {
    if has_few_processors; then
        options="$options -XX:Tier0InvokeNotifyFreqLog=9 -XX:Tier2InvokeNotifyFreqLog=14 -XX:Tier2BackedgeNotifyFreqLog=17"
    fi
}

use_huge_pages() {
    [ -d /sys/kernel/mm/transparent_hugepage ] && options="$options -XX:+UseTransparentHugePages"
}

# Other commands are short-lived, so the C1 compiler is sufficient.
tool_options() {
    options='-Xms16m -Xmx512m -XX:TieredStopAtLevel=1'
}

# These commands may move gigabytes. Only C2 uses the processor's instructions for TLS, without which it is hundreds of
# times slower. The heap starts at the JVM's default, a 64th of the memory, because each collection copies the records
# that are in flight. The higher thresholds keep C1 from compiling what runs only once per request.
transfer_options() {
    options='-Xmx512m -XX:Tier3InvocationThreshold=2000 -XX:Tier3MinInvocationThreshold=1000 -XX:Tier3CompileThreshold=10000'
    limit_inlining
    use_huge_pages
}

# The simulation is CPU-bound for hours and retains nothing between seeds.
simulation_options() {
    options='-Xms256m -Xmn192m -Xmx1g -XX:MaxJavaStackTraceDepth=20 -Dmoldau.test.checks=true'
    limit_inlining
    use_huge_pages
}

# The fuzzer's brokers run in its process, so an input that exhausts the memory ends the run.
fuzz_options() {
    options='-Xmx256m -XX:MaxDirectMemorySize=256m -XX:+ExitOnOutOfMemoryError'
    limit_inlining
}

# Succeeds if the cache $1 is complete and was created from this build. JDK 25 does not check that, and would run the
# classes of another version.
is_own_cache() {
    [ -r "$1" ] || return 1
    { [ "$(tail -c ${#build_id} "$1")" = "$build_id" ]; } 2>/dev/null && return
    ignored_property=-Dmoldau.cache.ignored=$1
    return 1
}

# Sets sharing to the options that select a cache of classes for a process of kind $1, node or tools. If this JVM and
# executable have no AOT cache yet, MOLDAU_AOT_FILE is the path at which the process may create one for later starts.
# If $2 is "archive", it may also write an archive of its classes.
find_cache() {
    sharing=-XX:AOTMode=auto
    unset MOLDAU_AOT_FILE
    # The JVM does not start if the user's own class sharing is combined with any of these options.
    case $all_options in *-Xshare:* | *-XX:SharedArchiveFile=* | *-XX:ArchiveClassesAtExit=*) sharing=''; return ;; esac
    [ "$MOLDAU_AOT" = off ] && return
    stamp=$(stat -Lc '%s-%Y' "$self" 2>/dev/null || stat -Lf '%z-%m' "$self")
    cache=${XDG_CACHE_HOME:-\~/.cache}
    # Only a shell expands a tilde when it sets a variable. A service may have no HOME.
    case $cache in \~/*) cache=${HOME:-$(getent passwd "$(id -u)" 2>/dev/null | cut -d : -f 6)}/${cache#??} ;; esac
    cache=$cache/moldau/$(printf '%s' "$java_id-$stamp" | tr -cd 'A-Za-z0-9.+_-')
    # A locally created cache matches this JVM and executable. The one next to the executable matches only the JVM and
    # executable that it was packaged with.
    for base in "$cache" "${self%/*}/moldau"; do
        is_own_cache "$base.aot" || {
            export MOLDAU_AOT_FILE="$cache.aot"
            continue
        }
        [ "$1" = tools ] && is_own_cache "$base-tools.aot" && base=$base-tools
        cache_option=-XX:AOTCache=$base.aot cache_property=-Dmoldau.aot=$base.aot
        return
    done
    # Until then, a node that ends early leaves an archive of its classes. The JVM rejects AOT options with an archive,
    # and does not start if it is to write one with a native agent or changed modules.
    case $all_options in
        *-XX:AOTMode=* | *-XX:AOTCache* | *-agentlib:* | *-agentpath:* | *-Xrun*) return ;;
        *--patch-module* | *--limit-modules* | *--upgrade-module-path*) return ;;
    esac
    if is_own_cache "$cache.jsa"; then
        sharing='' cache_option=-XX:SharedArchiveFile=$cache.jsa
    elif [ "$2" = archive ] && [ -z "$CLASSPATH" ] && [ -r "${java_bin%/bin/java}/lib/server/classes_coh.jsa" ]; then
        sharing="-XX:+RecordDynamicDumpInfo -Dmoldau.build=$build_id" cache_property=-Dmoldau.archive=$cache.jsa
    fi
}

# Runs the training of the cache $1, node or tools. Its log is shown only if it fails.
record_training() {
    # shellcheck disable=SC2086
    "$java_bin" $common $options -XX:AOTMode=record "-XX:AOTConfiguration=$work_dir/$1.config" -Xlog:disable -cp "$self" \
        io.moldau.cli.aot.AotTraining "$1" "$work_dir/$1" 2>"$work_dir/$1.log" && return
    tail -n 100 "$work_dir/$1.log" >&2
    return 1
}

# Writes the file $2 from the training $1. It has no machine code, because JDK 25 would run that code even on a
# processor that lacks its instructions.
create_cache() {
    # shellcheck disable=SC2086
    "$java_bin" $common $options -XX:AOTMode=create "-XX:AOTConfiguration=$work_dir/$1.config" "-XX:AOTCache=$2" \
        -XX:-AOTAdapterCaching -Xlog:disable -cp "$self" && chmod u+w "$2" && printf %s "$build_id" >>"$2"
}

# Creates the cache of nodes, $1, and that of the other processes beside it. Writing a cache uses only one processor.
train() {
    record_training node || return
    create_cache node "$1" &
    tool_options
    options="$options -XX:-AOTRecordTraining"
    record_training tools && create_cache tools "${1%.aot}-tools.aot"
    status=$?
    wait $! && return $status
}

# Kills process $1 and its descendants.
# shellcheck disable=SC2317 # A trap calls it.
kill_tree() {
    kill -STOP "$1" 2>/dev/null
    for child in $(cat "/proc/$1/task/$1/children" 2>/dev/null || pgrep -P "$1"); do kill_tree "$child"; done
    kill -9 "$1" 2>/dev/null
}

# Java decodes arguments, environment variables and file names with the locale's charset. In the C locale, which is also
# the fallback for a locale that is not installed, non-ASCII characters would be lost, including those in passwords.
# On macOS, Java always uses UTF-8, and older versions have no such locale.
use_utf8_in_c_locale() {
    case $(locale charmap 2>&1) in
        ANSI_X3.4* | *ASCII | *locale*) [ "$(uname 2>/dev/null)" = Darwin ] || export LC_ALL=C.UTF-8 ;;
    esac
}

# The systemd unit restarts a node after status 3, with which the JVM exits when it runs out of memory.
exit_for_setting() {
    [ "$MOLDAU_PACKAGE" != systemd ] || exit 78
    exit 3
}

read_kafka_opts() {
    [ -z "$KAFKA_OPTS_FILE" ] || KAFKA_OPTS=$(cat "$KAFKA_OPTS_FILE" 2>/dev/null) || {
        echo "moldau: KAFKA_OPTS_FILE names $KAFKA_OPTS_FILE, which cannot be read; correct the path or its permissions." >&2
        exit_for_setting
    }
    # Editors on Windows add a byte order mark and carriage returns.
    [ -z "$KAFKA_OPTS_FILE" ] || KAFKA_OPTS=$(printf '%s' "${KAFKA_OPTS#"$(printf '\357\273\277')"}" | LC_ALL=C tr -d '\r')
}

# Removes the Java agents and JMX options from kafka_opts.
remove_agents() {
    kafka_opts=''
    for option in $KAFKA_OPTS; do
        case $option in -javaagent:* | -Dcom.sun.management.*) ;; *) kafka_opts="$kafka_opts $option" ;; esac
    done
}

# Disables authentication and TLS as Kafka does, but not if other JVM options configure them.
default_jmx_options() {
    case $others in
        *-Dcom.sun.management.config.file=*) return ;;
        *"$remote".authenticate=* | *"$remote".password.file=* | *"$remote".login.config=*) ;;
        *) jmx=$remote.authenticate=false ;;
    esac
    case $others in
        *"$remote".ssl=* | *"$remote".ssl.need.client.auth=true*) ;;
        *) jmx="$jmx $remote.ssl=false" ;;
    esac
}

# Succeeds unless the user configures the JVM's JMX agent, or names a host for clients on other machines. The published
# ports of a container do not lead to its loopback interface.
is_jmx_local() {
    [ -z "$KAFKA_JMX_OPTS" ] || return 1
    case $others in *-Dcom.sun.management.*) return 1 ;; esac
    host=$KAFKA_JMX_HOSTNAME
    for option in $others; do
        case $option in -Djava.rmi.server.hostname=*) host=${option#*=} ;; esac
    done
    case $host in
        '') return 0 ;;
        localhost | 127.0.0.1 | ::1) [ "$MOLDAU_PACKAGE" != container ] ;;
        *) return 1 ;;
    esac
}

# Sets jmx to the options of the JVM's JMX agent, from the variables of Kafka's scripts and container images.
jmx_options() {
    port=''
    for value in "$JMX_PORT" "$KAFKA_JMX_PORT"; do
        case $value in '' | *://*) continue ;; esac # Kubernetes sets a URL for a service named kafka-jmx.
        port=$value
    done
    [ -n "$port$KAFKA_JMX_OPTS" ] || return 0
    remote=-Dcom.sun.management.jmxremote
    others="$KAFKA_OPTS $MOLDAU_JVM_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS"
    jmx=$KAFKA_JMX_OPTS
    [ -n "$jmx" ] || default_jmx_options
    if [ -n "$port" ]; then
        if ! { [ "$port" -ge 0 ] && [ "$port" -le 65535 ]; } 2>/dev/null; then
            echo "moldau: JMX_PORT or KAFKA_JMX_PORT is $port, which is not a port number; correct or unset it." >&2
            exit_for_setting
        fi
        if is_jmx_local; then
            jmx=-Dmoldau.jmx.port=$port
        else
            jmx="$remote.rmi.port=$port $jmx $remote.port=$port"
        fi
    fi
    # Local tools find a JVM by its performance data. RMI requests a full garbage collection every hour.
    jmx="-XX:+UsePerfData -XX:+ExplicitGCInvokesConcurrent $jmx ${KAFKA_JMX_HOSTNAME:+-Djava.rmi.server.hostname=$KAFKA_JMX_HOSTNAME}"
}

# Every user of the machine can read a command line. Sets public_options to the options $@ that have no secret, and
# secret_options to the others, in the syntax of Java's argument files.
separate_secrets() {
    public_options='' secret_options=''
    for option; do
        case ${option%%=*} in
            -D*[Pp]assword | -D*[Ss]ecret | -D*[Ss]ecret*[Kk]ey | -D*[Tt]oken) ;;
            -D*PASSWORD | -D*SECRET | -D*TOKEN | -D*[Pp]assphrase | -D*[Aa]pi*[Kk]ey | -Dotel.*.headers) ;;
            *) case $option in -D*://*[@?]*) ;; *) public_options="$public_options $option"; continue ;; esac ;;
        esac
        secret_options="$secret_options \"$(printf '%s\n' "$option" | LC_ALL=C sed 's/[\\"]/\\&/g')\""
    done
}

self=$0
# `bash NAME` also searches the PATH.
case $self in */*) ;; *) { [ ! -e "$0" ] && self=$(command -v "$0"); } || self=./$0 ;; esac
# A link with the name of one of Kafka's tools runs that tool.
name=${self##*/}
case ${name%.sh} in
    kafka-topics | kafka-consumer-groups | kafka-groups | kafka-configs | kafka-console-producer | kafka-console-consumer)
        set -- "$name" "$@" ;;
esac
[ -L "$self" ] && self=$(readlink -f "$self")
find_java
use_utf8_in_c_locale
read_kafka_opts

# The first two system properties save a fifth of the startup work: reflection generates no classes for its few calls, and
# Netty's JFR events are disabled (set io.netty.jfr.enabled=true to record them). Netty's leak detection
# would record a stack trace for one buffer in 128.
common="-XX:+UseCompactObjectHeaders -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions
    -Djdk.reflect.useNativeAccessorOnly=true -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled
    --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED"
terminal=false
[ -t 1 ] && terminal=true
# In a node's container, the commands connect to that node by default.
if [ -n "$MOLDAU_STATUS_DIR" ] && [ -r "$MOLDAU_STATUS_DIR/bootstrap" ] && read -r address <"$MOLDAU_STATUS_DIR/bootstrap"; then
    common="$common -Dmoldau.bootstrap=$address"
fi
[ -t 2 ] && common="$common -Dmoldau.interactive=true"
# glibc's default of one malloc arena per thread would cost tens of megabytes.
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
# Keep operating system error messages in English, like the rest of the log, so that they can be searched for.
export LANGUAGE=C
# An AOT cache is shared by all commands, so it is created without the user's options.
[ "$1" = --train ] && KAFKA_OPTS='' MOLDAU_JVM_OPTS='' KAFKA_HEAP_OPTS=''
# Other users get no access to the files that any command, library or the JVM itself creates. A stricter umask stays.
# An AOT cache has no data, and may be meant for all users.
[ "$1" = --train ] || umask g-w,o-rwx
set -f # Options are split at white space but must not be expanded as globs.
# restore runs a node, like start.
command=$1
[ "$1" = restore ] && command=start
# JMX and agents bind ports, so a command in a node's environment must not start them again. dev passes them to its first node.
case $command in start | dev) ;; *) export MOLDAU_JMX=off ;; esac
jmx='' kafka_opts=$KAFKA_OPTS
if [ "$command" = start ] && [ "$MOLDAU_JMX" != off ]; then jmx_options; else remove_agents; fi
collector=-XX:+UseSerialGC
case "$command $2" in
    'start '*) broker_options; defer_compilation ;;
    '--train '*) broker_options; collector=-XX:+UseSerialGC ;;
    'produce '* | 'consume '* | kafka-console-* | 'remote download' | 'backup verify' | 'strays export') transfer_options ;;
    'chaos run') case " $* " in *' --secure '* | *' --secure=true '*) transfer_options ;; *) tool_options ;; esac ;;
    'chaos sim') simulation_options ;;
    'chaos fuzz') fuzz_options ;;
    *) tool_options ;;
esac
# The JVM reads the last three variables itself.
all_options="$options $jmx $kafka_opts $MOLDAU_JVM_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS"
# It does not start if two garbage collectors are selected.
case $all_options in
    *-XX:+UseZGC*) MOLDAU_AOT=off ;; # ZGC cannot use a cache that was created with compressed pointers.
    *-XX:+UseSerialGC* | *-XX:+UseG1GC* | *-XX:+UseParallelGC* | *-XX:+UseShenandoahGC*) ;;
    *) common="$collector $common" ;;
esac
# A node gives the heap room under load, unless the user sizes it.
case "$kafka_opts $MOLDAU_JVM_OPTS $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS" in
    *HeapFreeRatio=* | *G1PeriodicGC*) ;;
    *) [ "$command" = start ] && [ -z "$KAFKA_HEAP_OPTS" ] && options="$options -Dmoldau.heap.resize=true" ;;
esac
if [ "$1" = --train ]; then
    [ -w "$(dirname "$2")" ] || {
        echo "moldau: --train needs the path of a file in a writable directory, such as ./moldau.aot." >&2
        exit 2
    }
    work_dir=$(mktemp -d) || exit 1
    trap 'kill_tree $!' INT TERM HUP
    train "${2:-moldau.aot}" &
    wait $!
    status=$?
    rm -rf "$work_dir"
    exit $status
fi
# An agent adds a module that the cache lacks. The JVM would reject the cache, and not use its default one either.
case $all_options in *-javaagent:* | *-Dcom.sun.management.*) MOLDAU_AOT=off ;; esac
# Method profiles serve the C2 compiler. Without it, they would only cause more compilation at the start.
case $all_options in *-XX:TieredStopAtLevel=1*) common="$common -XX:-AOTReplayTraining" ;; esac
cache_option='' cache_property='' ignored_property=''
case $command in
    start) find_cache node archive ;;
    --test-node) find_cache node ;;
    --test-host) find_cache tools archive ;;
    *) find_cache tools ;;
esac
# shellcheck disable=SC2086
separate_secrets $jmx $kafka_opts $MOLDAU_JVM_OPTS
if [ -n "$secret_options" ]; then
    exec 9<<END
$secret_options
END
    # Without /proc or /dev, the command line is the only way.
    if [ -r /dev/fd/9 ]; then public_options="@/dev/fd/9 $public_options"; else public_options="$jmx $kafka_opts $MOLDAU_JVM_OPTS"; fi
fi
# shellcheck disable=SC2086
exec "$java_bin" $common $options $sharing ${cache_option:+"$cache_option"} ${cache_property:+"$cache_property"} -Xlog:disable \
    ${ignored_property:+"$ignored_property"} "-Dmoldau.executable=$self" "-Dmoldau.terminal=$terminal" $public_options \
    -cp "$self${CLASSPATH:+:$CLASSPATH}" io.moldau.cli.Main "$@"
exit 1
