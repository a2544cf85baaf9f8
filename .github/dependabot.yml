# Patch releases arrive as one pull request per ecosystem and week. Minor and major releases of libraries each get their own.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /examples]
    schedule: { interval: weekly }
    groups:
      # Even a patch release can break the workarounds in docs/internals/ratis.md.
      ratis: { patterns: ["org.apache.ratis:*"] }
      patches: { update-types: [patch], exclude-patterns: ["org.apache.ratis:*"] }
    ignore:
      - dependency-name: "io.relais:*"
      # The starter is compiled against the oldest Spring Boot versions that it supports.
      - dependency-name: "org.springframework.boot:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "org.springframework.boot:spring-boot-health"

  - package-ecosystem: npm
    directories:
      - /admin/dashboard
      - /testing/system-tests/src/test/lint
      - /testing/system-tests/src/test/node
      - /testing/system-tests/src/test/node-influx
      - /testing/system-tests/src/test/node-red
      - /testing/system-tests/src/test/oidc
    schedule: { interval: weekly }
    groups:
      patches: { update-types: [patch] }

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    groups:
      actions: { patterns: ["*"] }
