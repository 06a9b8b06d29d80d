# Each update waits until its version is a week old, so that a broken or compromised one is likely withdrawn by then.
#
# Node's major version is raised by hand, in .nvmrc, the workflows and the Dockerfiles: Dependabot reads no image that an
# ARG names (dependabot-core issue 2057). Each release builds on the newest image of that major version.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      development:
        dependency-type: development
      production:
        dependency-type: production
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]
  # The control plane of the tests, and the programs that the bench compares with.
  - package-ecosystem: gomod
    directories:
      - /testkit/api/control-plane/modules/*
      - /tools/bench/peers/client-go
      - /tools/bench/peers/config-reloader
      - /tools/bench/peers/controller-runtime
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
  - package-ecosystem: npm
    directory: /tools/bench/peers/pepr
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
