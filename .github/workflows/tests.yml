name: tests
on: [push, pull_request]
permissions:
  contents: read
concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true
jobs:
  quick:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: tests/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: quick-results
          path: |
            TestResults/*.log
            TestResults/*.xml
  servers:
    runs-on: ubuntu-latest
    timeout-minutes: 75
    container:
      image: buildpack-deps:bookworm
      # The tests make network namespaces, mount small disks and boot machines with systemd-nspawn.
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        part: [deployment, moves, servers, rest]
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      # Three parts take folders of EndToEnd. The last takes all that they leave, so a new test needs no line here.
      - shell: bash
        env:
          PART: ${{ matrix.part }}
        run: |
          declare -A folders=(
            [deployment]="Package Setup Shipped Installed Certificates"
            [moves]="Moves Many Copying OtherStores Mistakes Disasters Migration"
            [servers]="Servers Night Operations"
          )
          if [[ $PART == rest ]]; then
            arguments=() filter=-class- named=${folders[*]}
          else
            arguments=(EndToEnd) filter=-class named=${folders[$PART]}
          fi
          for folder in $named; do
            arguments+=("$filter" "MailProxy.EndToEnd.Tests.$folder.*")
          done
          tests/run --servers --yes "${arguments[@]}"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ matrix.part }}
          path: |
            TestResults/servers/*.log
            TestResults/servers/*.xml
