# The long checks. The slot rules rest on Core's internals, which any release of Core may change.
name: weekly
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  comparison:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - name: Install SDF's newest released Core
        run: |
          sudo curl -fsSL -o /etc/apt/keyrings/sdf.asc https://apt.stellar.org/SDF.asc
          echo "deb [signed-by=/etc/apt/keyrings/sdf.asc] https://apt.stellar.org noble stable" |
            sudo tee /etc/apt/sources.list.d/sdf.list
          # The package's own service must not start and join a public network.
          sudo systemctl mask stellar-core.service
          sudo apt-get update -q
          sudo apt-get install -qy stellar-core
          stellar-core version
      # As root, because Ubuntu restricts unprivileged user namespaces.
      - run: sudo env "PATH=$PATH" STELLAR_CORE_BIN=/usr/bin/stellar-core npm run test:long -- core --only comparison
  mutants:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm run mutants
  simulation:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      # Each run takes new seeds. A failure prints the command that repeats it.
      - run: npm run simulate -- --first "$((GITHUB_RUN_NUMBER * 5000))" --seeds 5000
