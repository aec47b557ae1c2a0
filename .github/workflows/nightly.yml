name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: buildpack-deps:bookworm
      # The scripts make network namespaces and mount small disks.
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        script:
          - chaos/mistakes
          - chaos/mistakes --real
          - chaos/move-chaos
          - chaos/dovecot-chaos
          - chaos/server-chaos
          - chaos/pair-chaos
          - chaos/store-damage
          - chaos/store-kills
          - chaos/night
          - load/full-servers
          - load/quiet-peers
          - sites/existing-sites
          - sites/moving-in
          - deployment/kubernetes
          - deployment/new-cluster "$(deploy/deb/build)"
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: tests/install --yes
      # Some scripts look for Consul only in PATH.
      - run: echo "$PWD/TestResults/consul/bin" >>"$GITHUB_PATH"
      - run: dotnet build -c Release -p:RestoreLockedMode=true
      - run: tests/${{ matrix.script }}
  # The other jobs take conda-forge's Consul, which is the oldest that MailProxy supports.
  newest-consul:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - uses: ./.github/actions/newest-consul
      - run: tests/run --servers --yes Routing EndToEnd
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: newest-consul-results
          path: |
            TestResults/servers/*.log
            TestResults/servers/*.xml
