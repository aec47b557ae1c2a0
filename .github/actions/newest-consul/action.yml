name: newest-consul
description: Puts the newest Consul of HashiCorp's apt repository into PATH, in a Debian 12 container. The tests then take that one.
runs:
  using: composite
  steps:
    # The package is only unpacked, because the tests bring their own units and configuration.
    - shell: bash
      run: |
        repository=https://apt.releases.hashicorp.com key=/usr/share/keyrings/hashicorp.asc list=/etc/apt/sources.list.d/hashicorp.list
        curl --fail --silent --show-error --location --retry 3 --output "$key" "$repository/gpg"
        echo "deb [signed-by=$key] $repository bookworm main" >"$list"
        apt-get update
        cd "$(mktemp -d)"
        apt-get download consul
        rm "$list"
        dpkg -x consul_*.deb .
        install usr/bin/consul /usr/local/bin/
        consul version | tee -a "$GITHUB_STEP_SUMMARY"
