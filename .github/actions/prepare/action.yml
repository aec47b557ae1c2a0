name: prepare
description: Installs the .NET SDK and micromamba in a Debian 12 container. tests/install does the rest.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get update
        apt-get install -y --no-install-recommends bzip2 libicu72 procps python3
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - uses: actions/setup-dotnet@v4
      with:
        global-json-file: global.json
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
