# For the site's search: what people call each page's subjects, also in the words of Dovecot, Postfix, nginx and imapsync.
# Name only what the page answers. A search word also finds longer words that begin with it: write the longest form.
# There is no stemming: "synced" does not find "syncing".
admin-api.md: REST API openapi audit operators tokens automation curl endpoints swagger scripting jobs readonly roles
after-a-disaster.md: >-
  disaster recovery restoring lost snapshot rebuild recovering restored crashed wiped rebuilding outdated
authentication.md: >-
  authentication authenticate SASL client certificate EXTERNAL mechanisms AUTH PLAIN LOGIN CRAM-MD5 SCRAM APOP GSSAPI
  Kerberos announced capabilities password hashes schemes bcrypt argon2 master user masteruser impersonate admin account
  authuser other all mailboxes SHA512-CRYPT BLF-CRYPT SSHA PBKDF2 argon2id yescrypt hashed salted keytab NTLM mTLS
  impersonation authzid authorization separator authmech
cluster.md: >-
  clusters clustering multiserver setup installation multiple servers nodes scaling horizontally firewall Ansible deployment
  bootstrap provisioning decommission
commands.md: CLI cmdline manpage arguments subcommands exit codes
concepts.md: architecture overview design introduction explained terminology
consul.md: Consul installation licence quorum HashiCorp BUSL license agents
differences.md: >-
  transparent proxy behaviour differences compatibility capability capabilities extensions greeting banner unsupported
  commands EHLO response SIZE DSN advertised AUTH port 25 uppercase lowercase case behavior sensitive insensitive
  capitalization
directory.md: >-
  login aliases username without domain passdb userdb lookups authentication cache forward credentials pass-through
  passthrough catch-all plus subaddress recipient_delimiter fallback multiple providers caching cached flush chained
  nopassword catchall wildcard subaddressing addressing IDN punycode internationalized default_realm iterate_query
  suspended temporarily
directory-file.md: >-
  passwd-file static users import Perdition proxy_maybe host CSV popmap shadow spreadsheet importing app application
  passwords expired
directory-http.md: >-
  nginx auth_http authentication server script headers Auth-Server Auth-Status Auth-Port Auth-Wait Auth-User Auth-Pass
  Auth-Method Auth-Protocol Auth-Salt Auth-Error-Code endpoint invalid response
directory-ldap.md: >-
  LDAP OpenLDAP Active Directory bind groups ldaps FreeIPA 389 binddn dnpass pass_filter userPrincipalName
  ppolicy lockout locked attributes distribution
directory-oauth.md: >-
  OAuth2 XOAUTH2 OAUTHBEARER bearer tokens OIDC OpenID JWT Keycloak SSO introspection Entra Azure Microsoft Google
  issuer audience claims scopes JWKS tokeninfo modern
directory-sql.md: >-
  SQL MySQL MariaDB PostgreSQL SQLite database password_query PostfixAdmin postgres pgsql mailcow iRedMail queries
  tables columns schema
dovecot.md: >-
  Dovecot backend configuration master password login_trusted_networks mail_max_userip_connections maximum connections
  user+IP process_limit client_limit exceeded submission service doveadm dsync port LMTP ManageSieve reached dropped
  vsz_limit service_count hibernate hibernation acl_user mail_crypt prefetch mmap_disable mail_fsync rip lip
  disable_plaintext_auth
dovecot-2.4.md: >-
  Dovecot 2.4 backend configuration trixie dovecot_config_version restart_request_count auth_allow_cleartext
  auth_username_format
first-proxy.md: >-
  simple email IMAP POP3 reverse proxy proxying configuration setup example getting started quickstart single server
  tutorial howto minimal basic beginner init wizard
from-director.md: >-
  Dovecot director replacement removed alternative ring poolmon vhosts flushed associations mapping doveadm deprecated
  successor replacing director_tag director_user_expire director_username_hash
from-nginx.md: >-
  nginx mail proxy module ngx_mail frontend replacement auth_http proxy_pass_error_message xclient proxy_smtp_auth
  replacing converting imap_capabilities auth_http_header equivalent
glossary.md: terminology definitions meaning vocabulary
hosting-panels.md: hosting panels cPanel Plesk ISPConfig DirectAdmin hoster reseller customers tenants multitenant
http.md: >-
  webmail Roundcube SOGo CalDAV CardDAV JMAP ActiveSync autoconfig autodiscover WebSocket DAV WebDAV calendars contacts
  Radicale Thunderbird Outlook iPhone mobileconfig autoconfiguration X-Forwarded-For X-Remote-User cookie logout 401 403
  413 429 502 503
install.md: >-
  installation Debian package tarball Docker container arm64 systemd ports listeners IPv6 load balancer HAProxy Traefik
  PROXY protocol proxy_protocol send-proxy haproxy_trusted_networks real client IP idle timeouts XCLIENT ID
  TLS termination offloading nginx stream Envoy AWS NLB Google Cloud Azure keepalive
  x-originating-ip behind front trusted installing apt deb Ubuntu Compose Nomad glibc environment variables
  validate configtest send-proxy-v2 accept-proxy set_real_ip_from realip proxy_timeout tunnel NAT loadbalancer
  ProxyProtocol preserving IPs ELB NLB
kubernetes.md: k8s Helm chart pods Deployment StatefulSet autoscaling HPA NetworkPolicy cert-manager OpenShift GitOps
locate.md: >-
  missing emails mails messages disappeared visible shown synced empty mailbox wrong server merge rename delete account
  erase vanished gone misplaced split renamed renaming merging erasure GDPR closed deletion
login-limits.md: >-
  authentication rate limiting ratelimit throttling brute force failed login attempts blocked banned delay penalty
  allow_nets restrict IP networks disable protocols Redis bruteforce guessing attacks throttled limited lockout unblock
  unban whitelist allowlist exempt tarpit Valkey auth_failure_delay blocking addresses locks locked
mail-in.md: >-
  SMTP proxy LMTP proxy MX submission service port 25 587 465 incoming inbound outgoing outbound delivery sending
  receiving relay relayhost smarthost Postfix transport recipients aliases forwarding milter Rspamd DKIM SPF spam
  bounces rejected deferred unknown recipient spoofing sender authentication SASL open relay Received header message
  size bounced bouncing undeliverable denied queue spool antispam antivirus ClamAV OpenDKIM DMARC signing SRS
  virtual_transport reject_unverified_recipient mynetworks SMTPUTF8 CRLF loop twice duplicate 421 451 452 550 554
moving-in.md: >-
  migration migrate migrating imapsync imapc pop3c Cyrus Courier cPanel old new existing server providers importing
  emails moving transferred syncing syncs synced mails admin account master sent subfolders shared fetched append errors
  folder names mapping separator prefix namespace special characters public folders UIDL UIDs dry run corrupted damaged
  skipped messages large too big imapc_features pop3_migration listescape delimiter hierarchy INBOX automap regextrans2
  prefix1 sep1 annotations metadata APPENDLIMIT redownload unreadable legacy cutover
moving-users.md: >-
  moving migration migrate migrating transferred transferring copying copied syncing syncs synced synchronization
  imapsync dsync doveadm mailboxes emails mails overwrite destination target incremental accounts live downtime resume
  interrupted restart losing connection stuck hangs never completes timeout slow speed parallel multiple bulk all users
  drain rebalance duplicates flags unread seen dates preserved finished progress Sieve quota diskspace disk space full
  moved relocate evacuate draining rebalancing abort cancel resuming stalled hanging subscriptions subscribed
  INTERNALDATE syncinternaldates UIDVALIDITY delta ETA estimate hold batch
old-copies.md: >-
  purge deleting source mailbox after migration expunge cleanup compare verify duplicates remove purging purged delete1
  deleted expunge1 leftover reclaim late verification
operations.md: >-
  troubleshooting debugging debug login failure failed cannot authenticate missing message trace fail2ban health checks
  monitoring Nagios status console dashboard kick who list sessions reload restart graceful rolling upgrade maintenance
  authentication errors issues problems wrong password reverse proxy unhealthy healthy healthcheck readiness liveness
  readyz livez probe agent-check Icinga failing diagnose rawlog descriptors ulimit nofile keepalive reset shutdown
  SIGTERM reloading doveconf WebUI GUI tracking
performance.md: >-
  benchmarks speed slow throughput latency CPU memory usage overhead comparison RAM footprint consumption leak
pins.md: pins home update directory pinned pinning prune writeback
provisioning.md: provisioning automation billing portal idempotent retry onboarding offboarding integration
routing.md: >-
  routing routes multiple backends upstream select choose per user domain based mapping remap hash sharding static
  register backend Consul KV ACL routed assign assignment slots referral weights default catalog discovery policies
  unreachable offline
runbooks.md: alerts alerting compromised hacked stolen spammer abuse incident lock unlock
secrets.md: rotate rotation rotating rollover credentials Vault
security.md: >-
  security hardening threats vulnerabilities CVE secrets STARTTLS injection smuggling ALPACA enumeration downgrade
  breach compromised privileges flooding DoS pentest
set-aside.md: quarantine restore deleted undelete recover accidentally retention
settings-directory.md: cleartext disallowed auth_cache_ttl auth_cache_size negative
settings-http.md: CORS origins upload body
settings-limits.md: >-
  limits maximum max concurrent too many connections sessions per user IP timeouts timed out idle inactivity
  disconnected message SIZE large attachments recipients inactive autologout disconnects disconnecting dropped
  message_size_limit exceeds oversized maxconn pregreet prelogin
settings-mail.md: >-
  smarthost relayhost DSN milter timeouts sender restrictions BINARYMIME postmaster mismatch milter_default_action
settings-monitoring.md: thresholds loglevel verbosity OTLP collector
settings-node.md: >-
  listeners listen bind address ports change expose hostname greeting banner trusted networks IPv6 listening interface
  inet_listener server_name myhostname FQDN protocols POP3
settings-routing.md: rise fall inter source outgoing
settings-store.md: UIDL LoginDelay
shared-storage.md: >-
  shared storage NFS GlusterFS CephFS load balancing failover sticky same backend multiple servers director fencing high
  availability HA backend down stickiness persistence affinity consistent balanced weighted weights GFS2 OCFS2 mount
  stale indexes STONITH takeover dead redispatch
sizing.md: sizing hardware requirements capacity scaling millions cores RAM scalability dimensioning planning
standby.md: >-
  high availability HA replication replicas replicator dsync failover standby backup server redundancy master slave DRBD
  replicated replicating mail_replica passive primary secondary failback switchover promote lagging behind hot
store-archive.md: archiving journaling S3 compliance archived retention bucket legal WORM MinIO
store-care.md: backup restore mailboxes quota backups restoring tar overquota quotas exceeded warning
store-engines.md: storage formats Maildir deduplication compression RocksDB heap compaction dedup SIS convert
store-imap.md: >-
  CONDSTORE QRESYNC NOTIFY COMPRESS DEFLATE SPECIAL-USE UIDPLUS SORT THREAD SEARCH FTS BODYSTRUCTURE ENVELOPE LITERAL
  TOOBIG
store-layout.md: ZFS LVM btrfs rsync segments
store-repair.md: corrupted corruption repair fsck damaged broken integrity checksum verify
store-sieve.md: >-
  Sieve ManageSieve filters vacation autoreply fileinto redirect filtering rules scripts autoresponder out-of-office
  4190
store-standby.md: high availability HA replication failover pair Patroni synchronous
stores.md: >-
  backends upstream backend authentication login credentials master password TLS SSL STARTTLS to backend certificate
  verification real original remote client IP address logs XCLIENT HELO EHLO forward PROXY protocol hostname DNS resolve
  ID command Postfix smtpd_authorized_xclient_hosts 127.0.0.1 connect refused unavailable Cyrus Courier Exim Exchange
  Gmail Office365 self-signed untrusted verify mismatch hosts_proxy resolver resolving resolution NXDOMAIN ephemeral
  exhaustion MAXPERIP allowstarttls hybrid preserving IPs
telemetry.md: >-
  logging logs logged access log level verbose noisy connections format syslog JSON metrics Prometheus Grafana
  OpenTelemetry error messages logfile logrotate rotation journald stdout Serilog tracing spans OTLP exporter statistics
  stats upstream_addr remote_addr log_format
tls.md: >-
  TLS SSL STARTTLS enable disable require IMAPS POP3S SMTPS encryption certificates certs SNI multiple domains Let's
  Encrypt letsencrypt ACME renewal ciphers versions TLSv1.2 handshake termination offloading plaintext certbot fullchain
  privkey PEM chain intermediate expired expiry renewing renewed wildcard dns-01 challenge DANE TLSA OCSP stapling
  resumption tickets ECDSA RSA curves TLSv1.3 ssl_min_protocol ssl_protocols STLS implicit unencrypted
tour.md: demo playground sandbox trial swaks
two-sites.md: >-
  multi-site datacenters geo redundancy split-brain datacentres multisite georedundancy regions witness partition WAN
upgrades.md: upgrading updating downgrade rollback versions upgraded breaking changelog release incompatible
