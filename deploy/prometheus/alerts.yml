# Alerts for Prometheus. Each alert has a heading of the same name in docs/runbooks.md, with what to do.
# If your runbooks are on a web server, replace docs/runbooks.md by their URL.
# The label mailproxy_cluster keeps clusters apart. If you have several, give it to their targets.
groups:
  - name: mailproxy
    rules:
      - alert: StoppedWorking
        expr: 'max by (mailproxy_cluster, mailproxy_problem, mailproxy_store) (mailproxy_problems{mailproxy_problem=~"listener_failing|store_failing"} or mailproxy_cluster_problems{mailproxy_problem=~"listener_failing|store_failing|server_failing|domain_failing|proxy_failing"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'What worked for users now fails: {{ $labels.mailproxy_problem }} {{ $labels.mailproxy_store }}'
          runbook_url: docs/runbooks.md#stoppedworking
      - alert: PortUnreachable
        expr: 'probe_success{job="mailproxy-ports"} == 0 or up{job="mailproxy-ports"} == 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot be used from outside.'
          runbook_url: docs/runbooks.md#portunreachable
      - alert: ServedCertificateExpires
        expr: 'probe_ssl_earliest_cert_expiry{job="mailproxy-ports"} - time() < 36 * 3600'
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: 'The certificate at {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.'
          runbook_url: docs/runbooks.md#servedcertificateexpires
      - alert: NoProxyServes
        expr: 'max by (mailproxy_cluster) (mailproxy_cluster_problems{mailproxy_problem="no_serving_proxy"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'No proxy serves users.'
          runbook_url: docs/runbooks.md#noproxyserves
      - alert: NoNodeReports
        # With service discovery, a target that vanishes is not "down".
        expr: 'absent(mailproxy_node_ready) or (max by (mailproxy_cluster) (max_over_time(mailproxy_node_ready[1d])) unless max by (mailproxy_cluster) (mailproxy_node_ready))'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus gets metrics from no node of the cluster.'
          runbook_url: docs/runbooks.md#nonodereports
      - alert: ProxyDown
        expr: 'up{job="mailproxy"} == 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Proxy {{ $labels.instance }} does not answer.'
          runbook_url: docs/runbooks.md#proxydown
      - alert: ProxyNotReady
        expr: mailproxy_node_ready == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Proxy {{ $labels.instance }} takes no users.'
          runbook_url: docs/runbooks.md#proxynotready
      - alert: ProxyReachesNoStore
        expr: 'max by (mailproxy_cluster, instance) (mailproxy_problems{mailproxy_problem="proxy_isolated"})'
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'Proxy {{ $labels.instance }} reaches no store, although another proxy does.'
          runbook_url: docs/runbooks.md#proxyreachesnostore
      - alert: LoginsFail
        expr: 'sum by (mailproxy_cluster) (rate(mailproxy_logins_total{mailproxy_login_outcome="failed"}[5m])) > 0.05 * sum by (mailproxy_cluster) (rate(mailproxy_logins_total[5m]))'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | printf "%.2f" }} logins per second fail, more than 5 % of all, and not because of wrong passwords.'
          runbook_url: docs/runbooks.md#loginsfail
      - alert: LoginsStopped
        expr: 'sum by (mailproxy_cluster) (rate(mailproxy_logins_total{mailproxy_login_outcome="served"}[5m])) == 0 and sum by (mailproxy_cluster) (rate(mailproxy_logins_total{mailproxy_login_outcome="served"}[1h])) > 0.1'
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Nobody has logged in for 5 minutes.'
          runbook_url: docs/runbooks.md#loginsstopped
      - alert: StoreDown
        expr: 'max by (mailproxy_cluster, mailproxy_store) ((mailproxy_problems{mailproxy_problem=~"store_down|server_down"} or (mailproxy_store_down unless on (mailproxy_cluster, mailproxy_store) mailproxy_problems{mailproxy_problem="server_full"})) unless on (mailproxy_cluster, instance) mailproxy_problems{mailproxy_problem="proxy_isolated"}) > 0'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Store {{ $labels.mailproxy_store }}, or one of its servers, is down or hangs.'
          runbook_url: docs/runbooks.md#storedown
      - alert: ServerFull
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem="server_full"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'A server of {{ $labels.mailproxy_store }} has reached a limit, and takes no more connections.'
          runbook_url: docs/runbooks.md#serverfull
      - alert: TakeoverStopped
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem="takeover_stopped"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'A server of {{ $labels.mailproxy_store }} fails, and keeps its users until an operator decides.'
          runbook_url: docs/runbooks.md#takeoverstopped
      - alert: TableInDoubt
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem="table_in_doubt"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The proxies do not agree which server of {{ $labels.mailproxy_store }} has which users, and defer them.'
          runbook_url: docs/runbooks.md#tableindoubt
      - alert: StoreFull
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem="store_full"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The disk of store {{ $labels.mailproxy_store }} is full, so it takes no mail.'
          runbook_url: docs/runbooks.md#storefull
      - alert: StoreFilling
        expr: 'min by (mailproxy_cluster, mailproxy_store) (mailproxy_store_free_bytes) < clamp_min(max by (mailproxy_cluster, mailproxy_store) (mailproxy_store_mail_bytes) / 9, 1e9)'
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Store {{ $labels.mailproxy_store }} has only {{ $value | humanize }}B left.'
          runbook_url: docs/runbooks.md#storefilling
      - alert: StoreFails
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem=~"store_defers_mail|store_fails_logins|store_defers_some_mail|store_fails_some_logins|store_fails_sieve|store_lacks_users"}) unless max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem=~"store_down|store_full|store_offline"})'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Store {{ $labels.mailproxy_store }} answers, but its mail or its logins fail.'
          runbook_url: docs/runbooks.md#storefails
      - alert: StoreBounces
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem="store_bounces"})'
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'Store {{ $labels.mailproxy_store }} bounces mail for its users.'
          runbook_url: docs/runbooks.md#storebounces
      - alert: StoreLostMail
        expr: 'max by (mailproxy_cluster) (mailproxy_cluster_problems{mailproxy_problem="store_lost_mail"})'
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: 'A store has lost most of its mail.'
          runbook_url: docs/runbooks.md#storelostmail
      - alert: StoreSlow
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem=~"store_slow_logins|store_slow_commands|store_slow_mail"})'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Logins or mail are slow at store {{ $labels.mailproxy_store }}.'
          runbook_url: docs/runbooks.md#storeslow
      - alert: StoreNeedsRepair
        expr: 'max by (mailproxy_cluster, mailproxy_store, mailproxy_problem) (mailproxy_problems{mailproxy_problem=~"standby_behind|on_standby|store_warns"})'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Store {{ $labels.mailproxy_store }} reports {{ $labels.mailproxy_problem }}.'
          runbook_url: docs/runbooks.md#storeneedsrepair
      - alert: StoreCertificateExpires
        expr: 'max by (mailproxy_cluster, mailproxy_store) (mailproxy_problems{mailproxy_problem="store_certificate"})'
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: 'A certificate of store {{ $labels.mailproxy_store }} ends soon.'
          runbook_url: docs/runbooks.md#storecertificateexpires
      - alert: StoreRefusesProxy
        expr: 'sum by (mailproxy_cluster) (rate(mailproxy_session_failures_total{error_type="store_refused_login"}[5m])) > 0'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Stores refuse logins that the directory has allowed.'
          runbook_url: docs/runbooks.md#storerefusesproxy
      - alert: DirectoryFails
        expr: 'max by (mailproxy_cluster) (mailproxy_problems{mailproxy_problem=~"directory_down|directory_fails_some"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The directory does not answer, or a part of its answers fails.'
          runbook_url: docs/runbooks.md#directoryfails
      - alert: UsersLost
        expr: 'max by (mailproxy_cluster) (mailproxy_problems{mailproxy_problem=~"directory_lost_users|domain_lost_users"})'
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'The directory has lost users, so mail for unknown addresses is deferred.'
          runbook_url: docs/runbooks.md#userslost
      - alert: UsersRefused
        expr: 'max by (mailproxy_cluster) (mailproxy_problems{mailproxy_problem="regular_users_refused"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Many users are refused at addresses from which they have logged in before.'
          runbook_url: docs/runbooks.md#usersrefused
      - alert: DirectoriesDisagree
        expr: 'max by (mailproxy_cluster) (mailproxy_cluster_problems{mailproxy_problem="directories_disagree"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The proxies differ in which users they know.'
          runbook_url: docs/runbooks.md#directoriesdisagree
      - alert: RoutesOld
        expr: 'max by (mailproxy_cluster, instance) (mailproxy_problems{mailproxy_problem="consul_down"} or mailproxy_routing_view_age_seconds > 90)'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Proxy {{ $labels.instance }} gets no routes from Consul.'
          runbook_url: docs/runbooks.md#routesold
      - alert: RoutesLost
        expr: 'max by (mailproxy_cluster) (mailproxy_problems{mailproxy_problem="routes_lost"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Consul has lost routes, which only the running proxies still have.'
          runbook_url: docs/runbooks.md#routeslost
      - alert: RelayFails
        expr: 'max by (mailproxy_cluster) (mailproxy_problems{mailproxy_problem=~"relay_fails|relay_fails_some"})'
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The relay refuses mail for other domains.'
          runbook_url: docs/runbooks.md#relayfails
      - alert: MilterFails
        expr: 'max by (mailproxy_cluster) (mailproxy_problems{mailproxy_problem="milter_fails"})'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'A milter does not answer, so mail is deferred.'
          runbook_url: docs/runbooks.md#milterfails
      - alert: MilterSkipped
        expr: 'max by (mailproxy_cluster) (mailproxy_problems{mailproxy_problem="milter_skipped"})'
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: 'A milter does not answer, so mail passes without it.'
          runbook_url: docs/runbooks.md#milterskipped
      - alert: ServiceSlow
        expr: 'max by (mailproxy_cluster, mailproxy_problem) (mailproxy_problems{mailproxy_problem=~"directory_slow|relay_slow|milter_slow"})'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Logins or mail wait: {{ $labels.mailproxy_problem }}.'
          runbook_url: docs/runbooks.md#serviceslow
      - alert: HeavySender
        expr: 'sum by (mailproxy_cluster, mailproxy_sender) (mailproxy_senders_recipients) >= on (mailproxy_cluster) group_left min by (mailproxy_cluster) (mailproxy_senders_alarm > 0)'
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: 'The user with the code {{ $labels.mailproxy_sender }} has sent to {{ $value }} external recipients within an hour.'
          runbook_url: docs/runbooks.md#heavysender
      - alert: LoginsSlow
        expr: 'histogram_quantile(0.95, sum by (mailproxy_cluster, le, mailproxy_session_phase) (rate(mailproxy_session_phase_duration_seconds_bucket{mailproxy_session_phase=~"Routing|Connecting|StoreLogin"}[5m]))) > 2'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'One of 20 logins waits for {{ $value | humanizeDuration }} in the phase {{ $labels.mailproxy_session_phase }}.'
          runbook_url: docs/runbooks.md#loginsslow
      - alert: UsersOnHold
        expr: max by (mailproxy_cluster) (mailproxy_users_held) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} users have been on hold for 15 minutes and cannot log in.'
          runbook_url: docs/runbooks.md#usersonhold
      - alert: MailPutOff
        expr: 'sum by (mailproxy_cluster) (rate(mailproxy_relay_recipients_total{mailproxy_relay_fate="deferred"}[5m])) > 0.2 * sum by (mailproxy_cluster) (rate(mailproxy_relay_recipients_total[5m]))'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'More than a fifth of the recipients are deferred with 4xx.'
          runbook_url: docs/runbooks.md#mailputoff
      - alert: CertificateExpires
        expr: 'min by (mailproxy_cluster, mailproxy_certificate) (mailproxy_certificate_remaining_seconds unless mailproxy_certificate_remaining_seconds > mailproxy_certificate_lifetime_seconds / 4) < 14 * 86400'
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.mailproxy_certificate }} expires in {{ $value | humanizeDuration }}.'
          runbook_url: docs/runbooks.md#certificateexpires
      - alert: CertificateLacksName
        expr: 'max by (mailproxy_cluster, instance) (mailproxy_problems{mailproxy_problem="certificate_lacks_name"})'
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'The new certificates of proxy {{ $labels.instance }} lack a name that users ask for.'
          runbook_url: docs/runbooks.md#certificatelacksname
      - alert: ProxyBusy
        expr: max by (mailproxy_cluster, instance) (rate(mailproxy_transport_busy_seconds_total[5m])) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A thread of proxy {{ $labels.instance }} has no CPU time left.'
          runbook_url: docs/runbooks.md#proxybusy
      - alert: ProxyTurnsAway
        expr: 'max by (mailproxy_cluster, instance, mailproxy_problem) (mailproxy_problems{mailproxy_problem=~"proxy_full|spool_fails|proxy_out_of_memory"})'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Proxy {{ $labels.instance }} turns connections or messages away: {{ $labels.mailproxy_problem }}.'
          runbook_url: docs/runbooks.md#proxyturnsaway
      - alert: PasswordsGuessed
        expr: max by (mailproxy_cluster) (mailproxy_users_throttled) > 100
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} users and addresses are throttled because of wrong passwords.'
          runbook_url: docs/runbooks.md#passwordsguessed
      - alert: LogIncomplete
        expr: 'max by (mailproxy_cluster, instance) (mailproxy_problems{mailproxy_problem="lines_dropped"} or increase(mailproxy_log_dropped_total[5m])) > 0'
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} cannot write all lines of its log or its mail history.'
          runbook_url: docs/runbooks.md#logincomplete
      - alert: NeedsCare
        expr: 'max by (mailproxy_cluster, mailproxy_problem) (mailproxy_problems{mailproxy_problem=~"no_route|directory_warns|routing_warns|routes_not_saved|consul_rewound|users_refused|many_pins|proxy_warns|proxy_certificate"} or mailproxy_cluster_problems{mailproxy_problem=~"proxy_silent|proxy_lost_consul|connections_fail|settings_disagree|clock_off|job_stuck|job_failed|mail_misplaced|mail_set_aside|set_aside_unverified|mailboxes_emptied|stray_backup|stray_backups_unknown|consul_rewound"})'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'mailproxy status reports {{ $labels.mailproxy_problem }}.'
          runbook_url: docs/runbooks.md#needscare
      - alert: ClusterIncomplete
        expr: 'max by (mailproxy_cluster, mailproxy_problem) (mailproxy_cluster_problems{mailproxy_problem=~"proxy_stopped|consul_voter_lost|not_checked"})'
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'mailproxy status reports {{ $labels.mailproxy_problem }}.'
          runbook_url: docs/runbooks.md#clusterincomplete
      - alert: LeftOutOfService
        expr: 'max by (mailproxy_cluster, mailproxy_problem, mailproxy_store) (mailproxy_problems{mailproxy_problem=~"store_offline|proxy_drained"})'
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: 'For 20 minutes: {{ $labels.mailproxy_problem }} {{ $labels.mailproxy_store }}'
          runbook_url: docs/runbooks.md#leftoutofservice
