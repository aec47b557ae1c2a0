# promtool test rules deploy/prometheus/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s

tests:
  - name: a quiet cluster
    interval: 30s
    input_series:
      - { series: 'up{job="mailproxy", instance="proxy-1:8081"}', values: '1x240' }
      - { series: 'mailproxy_node_ready{instance="proxy-1:8081"}', values: '1x240' }
      - { series: 'mailproxy_logins_total{mailproxy_login_outcome="served"}', values: '0+300x240' }
      - { series: 'mailproxy_logins_total{mailproxy_login_outcome="refused"}', values: '0+100x240' }
      - { series: 'mailproxy_logins_total{mailproxy_login_outcome="failed"}', values: '0+1x240' }
      - { series: 'mailproxy_store_down{mailproxy_store="store-1", server_address="10.0.0.1", server_port="993"}', values: '0x240' }
      - { series: 'mailproxy_session_failures_total{error_type="bad_credentials"}', values: '0+100x240' }
      - { series: 'mailproxy_session_failures_total{error_type="directory_unavailable"}', values: '7x240' }
      - { series: 'mailproxy_routing_view_age_seconds{instance="proxy-1:8081"}', values: '30x240' }
      - { series: 'mailproxy_session_phase_duration_seconds_bucket{mailproxy_session_phase="StoreLogin", le="0.1"}', values: '0+300x240' }
      - { series: 'mailproxy_session_phase_duration_seconds_bucket{mailproxy_session_phase="StoreLogin", le="+Inf"}', values: '0+300x240' }
      - { series: 'mailproxy_users_held', values: '0x240' }
      - { series: 'mailproxy_relay_recipients_total{mailproxy_relay_fate="delivered"}', values: '0+100x240' }
      - { series: 'mailproxy_certificate_remaining_seconds{mailproxy_certificate="tls"}', values: '5000000x240' }
      - { series: 'mailproxy_certificate_remaining_seconds{mailproxy_certificate="six days"}', values: '172800x240' }
      - { series: 'mailproxy_certificate_lifetime_seconds{mailproxy_certificate="six days"}', values: '576000x240' }
      - { series: 'probe_success{job="mailproxy-ports", instance="mail.example.org:993"}', values: '1x240' }
      - { series: 'probe_ssl_earliest_cert_expiry{job="mailproxy-ports", instance="mail.example.org:993"}', values: '172800x240' }
      - { series: 'mailproxy_transport_busy_seconds_total{instance="proxy-1:8081", mailproxy_reactor="0"}', values: '0+10x240' }
      - { series: 'mailproxy_users_throttled', values: '3x240' }
      - { series: 'mailproxy_senders_alarm', values: '200x240' }
      - { series: 'mailproxy_senders_recipients{mailproxy_sender="0a1b"}', values: '40x240' }
      - { series: 'mailproxy_store_free_bytes{mailproxy_store="store-1"}', values: '50000000000x240' }
      - { series: 'mailproxy_store_mail_bytes{mailproxy_store="store-1"}', values: '400000000000x240' }
      - { series: 'mailproxy_log_dropped_total{instance="proxy-1:8081"}', values: '0x240' }
    promql_expr_test:
      - { expr: 'ALERTS', eval_time: 110m, exp_samples: [] }

  - name: everything breaks after an hour
    interval: 30s
    input_series:
      - { series: 'up{job="mailproxy", instance="proxy-1:8081"}', values: '1x120 0x120' }
      - { series: 'mailproxy_node_ready{instance="proxy-2:8081"}', values: '1x120 0x120' }
      - { series: 'mailproxy_logins_total{mailproxy_login_outcome="served"}', values: '0+300x120 36000x120' }
      - { series: 'mailproxy_logins_total{mailproxy_login_outcome="failed"}', values: '0x120 0+300x120' }
      - { series: 'mailproxy_store_down{mailproxy_store="store-1", server_address="10.0.0.1", server_port="993"}', values: '0x120 1x120' }
      - { series: 'mailproxy_session_failures_total{error_type="store_refused_login"}', values: '0x120 0+30x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="proxy_isolated", instance="proxy-9"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_down", mailproxy_store="store-9", instance="proxy-9"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="server_full", mailproxy_store="store-4"}', values: '_x120 1x120' }
      - { series: 'mailproxy_store_down{mailproxy_store="store-4", server_address="10.0.0.4", server_port="993"}', values: '0x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="takeover_stopped", mailproxy_store="store-5"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="table_in_doubt", mailproxy_store="store-5"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_full", mailproxy_store="store-2"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_defers_mail", mailproxy_store="store-2"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_fails_logins", mailproxy_store="store-3"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="standby_behind", mailproxy_store="store-3"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_certificate", mailproxy_store="store-3"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="directory_down"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="routes_lost"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="relay_fails"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="milter_fails"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_bounces", mailproxy_store="store-6"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_slow_mail", mailproxy_store="store-6"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="directory_lost_users"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="regular_users_refused"}', values: '_x120 1x120' }
      - { series: 'mailproxy_cluster_problems{mailproxy_problem="directories_disagree"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="milter_skipped"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="relay_slow"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="proxy_full"}', values: '_x120 1x120' }
      - { series: 'mailproxy_cluster_problems{mailproxy_problem="clock_off"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="store_offline", mailproxy_store="store-6"}', values: '_x120 1x120' }
      - { series: 'mailproxy_senders_alarm', values: '200x240' }
      - { series: 'mailproxy_senders_recipients{instance="proxy-1:8081", mailproxy_sender="0a1b"}', values: '0x120 120x120' }
      - { series: 'mailproxy_senders_recipients{instance="proxy-2:8081", mailproxy_sender="0a1b"}', values: '0x120 120x120' }
      - { series: 'mailproxy_store_free_bytes{mailproxy_store="store-1"}', values: '40000000000x240' }
      - { series: 'mailproxy_store_mail_bytes{mailproxy_store="store-1"}', values: '400000000000x240' }
      - { series: 'mailproxy_routing_view_age_seconds{instance="proxy-1:8081"}', values: '30x120 30+30x120' }
      - { series: 'mailproxy_session_phase_duration_seconds_bucket{mailproxy_session_phase="StoreLogin", le="2.5"}', values: '0x240' }
      - { series: 'mailproxy_session_phase_duration_seconds_bucket{mailproxy_session_phase="StoreLogin", le="5"}', values: '0+300x240' }
      - { series: 'mailproxy_session_phase_duration_seconds_bucket{mailproxy_session_phase="StoreLogin", le="+Inf"}', values: '0+300x240' }
      - { series: 'mailproxy_users_held', values: '0x120 2x120' }
      - { series: 'mailproxy_relay_recipients_total{mailproxy_relay_fate="deferred"}', values: '0x120 0+30x120' }
      - { series: 'mailproxy_relay_recipients_total{mailproxy_relay_fate="delivered"}', values: '0+10x240' }
      - { series: 'mailproxy_certificate_remaining_seconds{mailproxy_certificate="tls"}', values: '604800x240' }
      - { series: 'mailproxy_certificate_remaining_seconds{mailproxy_certificate="six days"}', values: '86400x240' }
      - { series: 'mailproxy_certificate_lifetime_seconds{mailproxy_certificate="six days"}', values: '576000x240' }
      - { series: 'probe_success{job="mailproxy-ports", instance="mail.example.org:993"}', values: '1x120 0x120' }
      - { series: 'probe_ssl_earliest_cert_expiry{job="mailproxy-ports", instance="mail.example.org:25"}', values: '86400x240' }
      - { series: 'mailproxy_problems{mailproxy_problem="listener_failing"}', values: '_x120 1x120' }
      - { series: 'mailproxy_problems{mailproxy_problem="certificate_lacks_name"}', values: '_x120 1x120' }
      - { series: 'mailproxy_cluster_problems{mailproxy_problem="no_serving_proxy"}', values: '_x120 1x120' }
      - { series: 'mailproxy_cluster_problems{mailproxy_problem="store_lost_mail"}', values: '_x120 1x120' }
      - { series: 'mailproxy_cluster_problems{mailproxy_problem="proxy_stopped"}', values: '_x120 1x120' }
      - { series: 'mailproxy_transport_busy_seconds_total{instance="proxy-1:8081", mailproxy_reactor="0"}', values: '0+29x240' }
      - { series: 'mailproxy_users_throttled', values: '3x120 500x120' }
      - { series: 'mailproxy_log_dropped_total{instance="proxy-1:8081"}', values: '0x120 0+5x120' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="ProxyDown"}', value: 1 }
          - { labels: '{alertname="ProxyNotReady"}', value: 1 }
          - { labels: '{alertname="LoginsFail"}', value: 1 }
          - { labels: '{alertname="LoginsStopped"}', value: 1 }
          - { labels: '{alertname="StoreDown"}', value: 1 }
          - { labels: '{alertname="StoreRefusesProxy"}', value: 1 }
          - { labels: '{alertname="DirectoryFails"}', value: 1 }
          - { labels: '{alertname="RoutesOld"}', value: 1 }
          - { labels: '{alertname="ProxyReachesNoStore"}', value: 1 }
          - { labels: '{alertname="ServerFull"}', value: 1 }
          - { labels: '{alertname="TakeoverStopped"}', value: 1 }
          - { labels: '{alertname="TableInDoubt"}', value: 1 }
          - { labels: '{alertname="StoreFull"}', value: 1 }
          - { labels: '{alertname="StoreFilling"}', value: 1 }
          - { labels: '{alertname="StoreFails"}', value: 1 }
          - { labels: '{alertname="StoreNeedsRepair"}', value: 1 }
          - { labels: '{alertname="StoreCertificateExpires"}', value: 1 }
          - { labels: '{alertname="RoutesLost"}', value: 1 }
          - { labels: '{alertname="RelayFails"}', value: 1 }
          - { labels: '{alertname="MilterFails"}', value: 1 }
          - { labels: '{alertname="HeavySender"}', value: 1 }
          - { labels: '{alertname="LoginsSlow"}', value: 1 }
          - { labels: '{alertname="UsersOnHold"}', value: 1 }
          - { labels: '{alertname="MailPutOff"}', value: 1 }
          - { labels: '{alertname="CertificateExpires"}', value: 2 }
          - { labels: '{alertname="StoppedWorking"}', value: 1 }
          - { labels: '{alertname="PortUnreachable"}', value: 1 }
          - { labels: '{alertname="ServedCertificateExpires"}', value: 1 }
          - { labels: '{alertname="NoProxyServes"}', value: 1 }
          - { labels: '{alertname="StoreLostMail"}', value: 1 }
          - { labels: '{alertname="CertificateLacksName"}', value: 1 }
          - { labels: '{alertname="ClusterIncomplete"}', value: 1 }
          - { labels: '{alertname="ProxyBusy"}', value: 1 }
          - { labels: '{alertname="PasswordsGuessed"}', value: 1 }
          - { labels: '{alertname="LogIncomplete"}', value: 1 }
          - { labels: '{alertname="StoreBounces"}', value: 1 }
          - { labels: '{alertname="StoreSlow"}', value: 1 }
          - { labels: '{alertname="UsersLost"}', value: 1 }
          - { labels: '{alertname="UsersRefused"}', value: 1 }
          - { labels: '{alertname="DirectoriesDisagree"}', value: 1 }
          - { labels: '{alertname="MilterSkipped"}', value: 1 }
          - { labels: '{alertname="ServiceSlow"}', value: 1 }
          - { labels: '{alertname="ProxyTurnsAway"}', value: 1 }
          - { labels: '{alertname="NeedsCare"}', value: 1 }
          - { labels: '{alertname="LeftOutOfService"}', value: 1 }
    alert_rule_test:
      - eval_time: 62m
        alertname: StoreDown
        exp_alerts:
          - exp_labels: { severity: critical, mailproxy_store: store-1 }
            exp_annotations:
              summary: Store store-1, or one of its servers, is down or hangs.
              runbook_url: docs/runbooks.md#storedown

  - name: all targets of one cluster vanish, and another cluster's logins hide no failure
    interval: 30s
    input_series:
      - { series: 'mailproxy_node_ready{mailproxy_cluster="gone"}', values: '1x20 stale' }
      - { series: 'mailproxy_node_ready{mailproxy_cluster="small"}', values: '1x60' }
      - { series: 'mailproxy_logins_total{mailproxy_cluster="small", mailproxy_login_outcome="failed"}', values: '0+1x60' }
      - { series: 'mailproxy_logins_total{mailproxy_cluster="large", mailproxy_login_outcome="served"}', values: '0+3000x60' }
    promql_expr_test:
      - expr: 'count by (alertname, mailproxy_cluster) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="NoNodeReports", mailproxy_cluster="gone"}', value: 1 }
          - { labels: '{alertname="LoginsFail", mailproxy_cluster="small"}', value: 1 }
