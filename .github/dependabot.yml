# Weekly pull requests with newer libraries and actions.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # The ranges of the optional libraries are the versions that users may have, so they rise only when they must.
    versioning-strategy: increase-if-necessary
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # Its random streams are the meaning of every seed.
      - dependency-name: pure-rand
      # These are tested at the versions that the results name.
      - dependency-name: antietcd*
      - dependency-name: node-zookeeper-client*
      - dependency-name: redlock
      # The types are those of the oldest Node.js that Umpire supports.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
