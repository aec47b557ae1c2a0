# The manual as a web site. deploy/manual/build builds it.
site_name: MailProxy
site_description: The manual of MailProxy, a proxy in front of several mail servers
site_url: !ENV MANUAL_URL
site_dir: dist/manual
use_directory_urls: false

theme:
  name: material
  font: false # The theme would load its fonts from Google.
  icon:
    logo: material/email-fast-outline
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate

extra_css: [site.css]

plugins:
  - search:
      # With the colon, SessionAge finds Limits:SessionAge. "server." and "server's" would count as rare words.
      separator: '[\s\-,:;/()\[\]"''=!?{}|@+_]+|\.(?!\d)|&[lg]t;'
      fields: # By default a title counts 1,000 times, and any title with "user" or "mail" would come first.
        title: { boost: 4 }
        keywords: { boost: 7 }

hooks:
  - deploy/manual/outside_links.py
  - deploy/manual/lists.py
  - deploy/manual/ranking.py

markdown_extensions:
  - sane_lists
  - pymdownx.escapeall
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # the same anchors as on GitHub

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

not_in_nav: /repository/

nav:
  - Start:
      - Overview: index.md
      - tour.md
      - first-proxy.md
      - cluster.md
      - install.md
      - kubernetes.md
      - Coming from elsewhere:
          - hosting-panels.md
          - from-nginx.md
          - from-director.md
          - moving-in.md
  - Concepts:
      - concepts.md
      - routing.md
      - security.md
      - glossary.md
  - Tasks:
      - Run:
          - operations.md
          - moving-users.md
          - old-copies.md
          - set-aside.md
          - pins.md
          - provisioning.md
          - secrets.md
          - upgrades.md
      - Set up:
          - consul.md
          - tls.md
          - mail-in.md
          - http.md
          - Load balancers, containers and systemd: repository/deploy/README.md
          - sizing.md
      - Users and passwords:
          - Overview: directory.md
          - directory-file.md
          - directory-ldap.md
          - SQL databases: directory-sql.md
          - directory-http.md
          - OAuth 2 tokens: directory-oauth.md
          - Authentication: authentication.md
          - login-limits.md
      - Mail servers:
          - stores.md
          - differences.md
          - dovecot.md
          - dovecot-2.4.md
          - Shared storage: shared-storage.md
          - A standby: standby.md
          - Two sites: two-sites.md
      - The reference store:
          - Engines: store-engines.md
          - Backup and quota: store-care.md
          - Standby: store-standby.md
          - Archive: store-archive.md
  - Troubleshooting:
      - problems.md
      - runbooks.md
      - locate.md
      - after-a-disaster.md
      - store-repair.md
  - Reference:
      - commands.md
      - Settings:
          - Overview: settings.md
          - Node, listeners and TLS: settings-node.md
          - Authentication and directory: settings-directory.md
          - Routing, Consul and stores: settings-routing.md
          - Relays, submission and milters: settings-mail.md
          - Limits and timeouts: settings-limits.md
          - HTTP and admin API: settings-http.md
          - Monitoring and logs: settings-monitoring.md
          - The reference store: settings-store.md
          - For experts: settings-experts.md
      - The exact rules:
          - Logins and sessions: rules-sessions.md
          - Mail: rules-mail.md
          - Consul and routes: rules-consul.md
          - Failover: rules-failover.md
          - Moves and purges: rules-moves.md
          - Status: rules-status.md
          - The reference store: rules-store.md
      - admin-api.md
      - telemetry.md
      - telemetry-reference.md
      - performance.md
      - repository/CHANGELOG.md
      - The reference store:
          - IMAP: store-imap.md
          - Sieve: store-sieve.md
          - Files on disk: store-layout.md
  - Development:
      - repository/CONTRIBUTING.md
      - develop/architecture.md
      - develop/proxy.md
      - develop/sessions.md
      - develop/relay.md
      - develop/failover.md
      - develop/consul.md
      - develop/moves.md
      - develop/mistakes.md
      - develop/store.md
      - develop/two-sites.md
      - develop/symptoms.md
      - develop/decisions.md
      - repository/bench/README.md
      - repository/SECURITY.md
