# CONTRIBUTING.md, "Add a dependency", lists what to check after an update. The JDK is not listed here: each build takes
# its latest update, and docs/internals/releasing.md says when that needs a release.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      kafka:
        patterns: ["org.apache.kafka:*"]
      # See docs/internals/decisions/0031-ratis-internals.md.
      ratis:
        patterns: ["org.apache.ratis:*"]
      others:
        patterns: ["*"]
        exclude-patterns: ["org.apache.kafka:*", "org.apache.ratis:*"]
        update-types: [minor, patch]
    # pom.xml gives the reasons for these pins.
    ignore:
      - dependency-name: net.jqwik:jqwik
        versions: ["[1.10,)"]
      - dependency-name: org.codehaus.plexus:plexus-compiler-javac-errorprone

  - package-ecosystem: npm
    directory: /broker/admin
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      console:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /deploy/container
    schedule: {interval: monthly}

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/set-up]
    schedule: {interval: monthly}
    groups:
      actions:
        patterns: ["*"]
