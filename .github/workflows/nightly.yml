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
        script: [mistakes, mistakes --real, move-chaos, dovecot-chaos, server-chaos, full-servers, pair-chaos, store-damage, store-kills, quiet-peers, night]
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: tests/install --yes
      - run: dotnet build -c Release -p:RestoreLockedMode=true
      - run: tests/${{ matrix.script }}
