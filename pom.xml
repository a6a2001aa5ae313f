<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.moldau</groupId>
  <artifactId>moldau</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Moldau</name>
  <description>A Kafka-compatible message broker that coordinates itself</description>
  <licenses>
    <license><name>Apache-2.0</name></license>
  </licenses>

  <!-- In dependency order, except that raft-log needs broker/env. deploy runs the integration tests, and the test kit contains the executable that deploy builds. -->
  <modules>
    <module>proto</module>
    <module>raft-log</module>
    <module>metadata-quorum</module>
    <module>broker</module>
    <module>chaos-tests</module>
    <module>benchmarks</module>
    <module>deploy</module>
    <module>deploy/testkit</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed timestamp in every jar makes the build reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <java.release>25</java.release>
    <kafka.version>4.4.0</kafka.version>
    <ratis.version>3.3.0</ratis.version>
    <netty.version>4.2.18.Final</netty.version>
    <grpc.version>1.85.1</grpc.version>
    <protobuf.version>4.36.2</protobuf.version>
    <aws.version>2.61.7</aws.version>
    <slf4j.version>2.0.20</slf4j.version>
    <junit.version>5.14.4</junit.version>
    <errorprone.version>2.50.0</errorprone.version>
    <!-- The default test tier; the profiles `full` and `night` add the tests with those tags. -->
    <test.tier>default</test.tier>
    <excludedGroups>full,night</excludedGroups>
    <skipITs>false</skipITs>
    <!-- Test classes run side by side in this many JVMs. -->
    <forkCount>2</forkCount>
    <!-- Many unit tests wait for a timer or an election, so they use more JVMs than the integration tests. -->
    <test.unit.forks>4</test.unit.forks>
    <!-- For a module whose tests only compute: each further JVM would compile the same classes again. -->
    <test.computing.forks>2</test.computing.forks>
    <!-- A module chooses the order in which its longest tests start early, so that no core is idle at its end. -->
    <test.unit.order>alphabetical</test.unit.order>
    <!-- Test processes live for seconds, and the optimizing compiler would use a third of their CPU time. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- The timeout of each test, property and lifecycle method that has no @Timeout. -->
    <test.timeout.minutes>10</test.timeout.minutes>
    <!-- Ends a module's tests if one of them ignores the interrupt of its timeout. -->
    <surefire.timeout>2400</surefire.timeout>
    <failsafe.timeout>${surefire.timeout}</failsafe.timeout>
    <!-- Set by the profile `coverage`. -->
    <test.agent/>
    <maven.build.timestamp.format>yyyyMMddHHmmss</maven.build.timestamp.format>
    <test.skipped>${maven.multiModuleProjectDirectory}/target/skipped-${maven.build.timestamp}.txt</test.skipped>
    <!-- The JDK that runs Maven, unless the profile `older-jdk` selects a toolchain. -->
    <java.command>${java.home}/bin/java</java.command>
    <!-- The Serial collector and skipping bytecode verification save CPU time. The executable under test does neither. -->
    <test.jvm>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED -XX:+EnableDynamicAgentLoading -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.jvm>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Aligns the versions of transitive dependencies. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>io.moldau</groupId><artifactId>proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-env</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-env</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>metadata-quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-object-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-base</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-security</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-groups</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-records</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-admin-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-tiering</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-migration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-monitoring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-registry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>chaos-tests</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-base</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-security</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-groups</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-admin</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>broker-server</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>chaos-tests</artifactId><version>${project.version}</version><type>test-jar</type></dependency>

      <!-- The message classes of every API version, the compression codecs and the admin client. -->
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <!-- The libraries of those codecs, in the versions of kafka-clients. The log calls them directly to reuse their contexts. -->
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.5.7-17</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.11.2</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.7</version></dependency>
      <!-- Decode Kafka's metadata log, offsets, transactions and share state for `moldau import`. Only the generated record classes are used and shipped. -->
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-transaction-coordinator</artifactId><version>${kafka.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      <!-- Kafka's OAuth classes need these two, in the versions that Kafka is built with. -->
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>0.9.6</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>2.21.7</version></dependency>
      <!-- Writes the JSON of the commands, the admin endpoint and the log. -->
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>2.21.7</version></dependency>
      <!-- Several libraries name other versions of these. CEL needs Guava's edition for Java, not the one for Android. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.7.2-jre</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.14.0</version></dependency>
      <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>2.1.21</version></dependency>
      <!-- Raft for the metadata; used in production by Apache Ozone and IoTDB. -->
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <!-- Immutable maps that share structure: the metadata image changes without being copied. -->
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>5.0.0</version></dependency>
      <!-- Reads the byte order mark of the text files that users supply, which the JDK and the other libraries do not. -->
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version></dependency>
      <!-- Bounded caches, mainly of open segment files. -->
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>3.3.1</version></dependency>
      <!-- Command line parsing, help texts and completion. -->
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <!-- Reads and writes the YAML files of `moldau apply`, with the line of each value. -->
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>3.2</version></dependency>
      <!-- Linear-time matching of the regular expressions that clients send. -->
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.8</version></dependency>
      <!-- Metrics in the Prometheus exposition format. -->
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>1.17.2</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>1.7.0</version></dependency>
      <!-- OTLP messages, for the metrics exporter and client telemetry. Every release has the suffix "alpha"; the metrics schema is stable. -->
      <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>1.11.0-alpha</version></dependency>
      <!-- Requests to S3, and their credentials. The JDK's HTTP client replaces those of the SDK. -->
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version><exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version><exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions></dependency>
      <!-- Structured logging. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <!-- Annotations of Error Prone, used by several libraries. -->
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>

      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>4.3.0</version></dependency>
      <!-- Pinned: from 1.10 on its terms exclude uses that a project with many contributors cannot promise to avoid. -->
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>1.9.3</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.6.4</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <release>${java.release}</release>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-this-escape,-path</arg>
              <arg>-Werror</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <!-- Exposes locale dependencies: numbers have Arabic digits, and system errors are in Korean if that
                 translation is installed. -->
            <argLine>@{test.agent} ${test.jvm} ${test.jit} -XX:ReservedCodeCacheSize=160m -Xmx1g -Duser.language=ar -Duser.country=EG</argLine>
            <environmentVariables><LC_ALL>C.UTF-8</LC_ALL><LANGUAGE>ko</LANGUAGE></environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <forkCount>${test.unit.forks}</forkCount>
            <runOrder>${test.unit.order}</runOrder>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <systemPropertyVariables>
              <jqwik.database>${project.build.directory}/jqwik-database-$${surefire.forkNumber}</jqwik.database>
              <junit.jupiter.execution.timeout.default>${test.timeout.minutes} m</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
              <moldau.test.checks>true</moldau.test.checks>
              <moldau.tier>${test.tier}</moldau.tier>
              <moldau.skipped>${test.skipped}</moldau.skipped>
              <moldau.port.block>$${surefire.forkNumber}</moldau.port.block>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.jvm} ${test.jit} -XX:ReservedCodeCacheSize=160m -Xmx1g</argLine>
            <environmentVariables><MOLDAU_JVM_OPTS>${test.jit} -Dmoldau.test.checks=true</MOLDAU_JVM_OPTS></environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <junit.jupiter.execution.timeout.default>${test.timeout.minutes} m</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
              <moldau.test.checks>true</moldau.test.checks>
              <moldau.tier>${test.tier}</moldau.tier>
              <moldau.skipped>${test.skipped}</moldau.skipped>
              <moldau.port.block>$${surefire.forkNumber}</moldau.port.block>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <includes><include>src/*/java/**/*.java</include></includes>
              <googleJavaFormat><version>2.0.0</version><style>AOSP</style></googleJavaFormat>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>dependency-rules</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.8.7,)</version></requireMavenVersion>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The build that `./moldau` runs: the same classes, without tests and static checks. -->
    <profile>
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <skipITs>true</skipITs>
        <enforcer.skip>true</enforcer.skip>
      </properties>
      <build>
        <!-- A separate directory, or the normal build would find the classes up to date and not check them. -->
        <directory>${project.basedir}/target/quick</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>false</showWarnings>
                <compilerArgs combine.self="override">
                  <arg>-Xlint:none</arg>
                  <arg>-proc:none</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- The build that `./test` runs, without static checks. It compiles only the sources whose classes are older or missing. -->
    <profile>
      <id>incremental</id>
      <properties><enforcer.skip>true</enforcer.skip></properties>
      <build>
        <directory>${project.basedir}/target/incremental</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <!-- Despite its name, `true` compiles a whole module, and all that depend on it, after any change. -->
                <useIncrementalCompilation>false</useIncrementalCompilation>
                <showWarnings>false</showWarnings>
                <compilerArgs combine.self="override">
                  <arg>-Xlint:none</arg>
                  <arg>-proc:none</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- If Maven runs on an older JDK, a JDK 25 of this machine compiles and tests, in separate processes. -->
    <profile>
      <id>older-jdk</id>
      <activation><jdk>(,25)</jdk></activation>
      <properties><java.command>java</java.command></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-toolchains-plugin</artifactId>
            <version>3.3.0</version>
            <executions>
              <execution>
                <goals><goal>select-jdk-toolchain</goal></goals>
                <configuration><version>[${java.release},)</version></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <fork>true</fork>
                <!-- For Error Prone; .mvn/jvm.config has the same for Maven's own JVM. -->
                <compilerArgs combine.children="append">
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:NotJavadoc:OFF -Xep:MissingSummary:OFF -Xep:StringConcatToTextBlock:OFF -Xep:AssignmentExpression:OFF -Xep:DefaultLocale:ERROR</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Loads Error Prone once for all modules. As a plug-in of javac, it would be loaded and warmed up for each compilation. -->
    <profile>
      <id>error-prone</id>
      <activation><jdk>[25,)</jdk><property><name>!quick</name></property></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerId>javac-with-errorprone</compilerId>
                <compilerArgs combine.children="append">
                  <!-- The profile `older-jdk` has the same options. -->
                  <arg>-XepDisableWarningsInGeneratedCode</arg>
                  <arg>-XepExcludedPaths:.*/generated-sources/.*</arg>
                  <arg>-Xep:NotJavadoc:OFF</arg>
                  <arg>-Xep:MissingSummary:OFF</arg>
                  <arg>-Xep:StringConcatToTextBlock:OFF</arg>
                  <arg>-Xep:AssignmentExpression:OFF</arg>
                  <arg>-Xep:DefaultLocale:ERROR</arg>
                </compilerArgs>
              </configuration>
              <dependencies>
                <!-- Pinned: Maven 3.8 cannot read the component classes of the current version. -->
                <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-javac-errorprone</artifactId><version>2.13.0</version></dependency>
                <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></dependency>
              </dependencies>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- The formatter uses the parser of the JDK that runs Maven, so it needs JDK 25, which mvnw selects. -->
    <profile>
      <id>format</id>
      <activation><jdk>[25,)</jdk><property><name>!quick</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions><execution><phase>process-sources</phase><goals><goal>check</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Measures what the tests without an executable reach; see CONTRIBUTING.md. -->
    <profile>
      <id>coverage</id>
      <properties>
        <test.coverage>${maven.multiModuleProjectDirectory}/target/jacoco.exec</test.coverage>
      </properties>
      <build>
        <plugins>
          <!-- The standard tool for branch coverage. It is not distributed. -->
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <configuration>
              <!-- One file, because the tests of later modules also run the code of earlier ones. -->
              <destFile>${test.coverage}</destFile>
              <dataFile>${test.coverage}</dataFile>
              <propertyName>test.agent</propertyName>
            </configuration>
            <executions>
              <execution>
                <goals><goal>prepare-agent</goal></goals>
                <configuration><includes><include>io.moldau.*</include></includes></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The second tier: adds the client matrices, the data of all releases and the longer cluster tests. -->
    <profile>
      <id>full</id>
      <properties>
        <test.tier>full</test.tier>
        <excludedGroups>night</excludedGroups>
        <test.timeout.minutes>40</test.timeout.minutes>
        <surefire.timeout>21600</surefire.timeout>
        <!-- Many of the longer tests wait for timeouts. -->
        <forkCount>3</forkCount>
      </properties>
    </profile>
    <!-- The third tier: all tests, one at a time, with longer runs on fixed seeds. chaos-tests/search replaces the seeds. -->
    <profile>
      <id>night</id>
      <properties>
        <test.tier>night</test.tier>
        <excludedGroups/>
        <test.timeout.minutes>240</test.timeout.minutes>
        <surefire.timeout>86400</surefire.timeout>
        <forkCount>1</forkCount>
        <test.unit.forks>1</test.unit.forks>
        <test.computing.forks>1</test.computing.forks>
        <test.jit>-XX:TieredStopAtLevel=4</test.jit>
        <night.seed>4004</night.seed>
        <night.sim.seed>491025000</night.sim.seed>
        <night.disk.seed>150000000</night.disk.seed>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <moldau.sim.from>${night.sim.seed}</moldau.sim.from>
                  <moldau.sim.seeds>50000</moldau.sim.seeds>
                  <moldau.disk.origin>${night.disk.seed}</moldau.disk.origin>
                  <moldau.disk.histories>100000</moldau.disk.histories>
                  <moldau.seed>${night.seed}</moldau.seed>
                  <fuzz.seed>${night.seed}</fuzz.seed>
                  <moldau.shards.seed>${night.seed}</moldau.shards.seed>
                  <moldau.quorum.durability.seed>${night.seed}</moldau.quorum.durability.seed>
                  <moldau.quorum.random.seed>${night.seed}</moldau.quorum.random.seed>
                  <moldau.operator.seed>${night.seed}</moldau.operator.seed>
                  <moldau.operator.sequences>100</moldau.operator.sequences>
                  <moldau.quorum.random.seconds>1200</moldau.quorum.random.seconds>
                </systemPropertyVariables>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <moldau.chaos.nodes>3,5</moldau.chaos.nodes>
                  <moldau.chaos.minutes>30</moldau.chaos.minutes>
                  <moldau.chaos.seed>${night.seed}</moldau.chaos.seed>
                  <moldau.chaos.mutants>6</moldau.chaos.mutants>
                  <moldau.differential.seed>${night.seed}</moldau.differential.seed>
                  <moldau.differential.nodes>1,3</moldau.differential.nodes>
                  <moldau.differential.operations>20000</moldau.differential.operations>
                  <moldau.progress.seed>${night.seed}</moldau.progress.seed>
                  <moldau.progress.cases>500</moldau.progress.cases>
                  <moldau.fuzz.minutes>10</moldau.fuzz.minutes>
                  <fuzz.seed>${night.seed}</fuzz.seed>
                  <moldau.shards.seed>${night.seed}</moldau.shards.seed>
                  <moldau.kill.seed>${night.seed}</moldau.kill.seed>
                  <moldau.clean.seed>${night.seed}</moldau.clean.seed>
                  <moldau.bad.seed>${night.seed}</moldau.bad.seed>
                  <moldau.limits.full>true</moldau.limits.full>
                  <moldau.kill.rounds>50</moldau.kill.rounds>
                  <moldau.streams.records>100000</moldau.streams.records>
                  <moldau.spring.records>100000</moldau.spring.records>
                  <moldau.clean.kills>50</moldau.clean.kills>
                  <moldau.bootstrap.rounds>10</moldau.bootstrap.rounds>
                  <moldau.failover.rounds>20</moldau.failover.rounds>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
