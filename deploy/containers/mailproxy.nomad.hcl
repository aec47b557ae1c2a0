# One proxy on each Nomad client of the class "mail-proxy", with the configuration in that machine's /etc/mailproxy. deploy/README.md explains it.
job "mailproxy" {
  type = "system"

  constraint {
    attribute = "${node.class}"
    value     = "mail-proxy"
  }

  update {
    max_parallel     = 1
    min_healthy_time = "15s"
  }

  group "proxy" {
    network {
      port "imap" { static = 143 }
      port "imaps" { static = 993 }
      port "submission" { static = 587 }
      port "health" { static = 8081 }
    }

    service {
      name     = "mailproxy"
      provider = "nomad"
      port     = "imaps"

      check {
        type     = "http"
        port     = "health"
        path     = "/readyz"
        interval = "5s"
        timeout  = "2s"
      }
    }

    task "proxy" {
      driver = "docker"

      # kill_timeout must be longer than Drain:Deadline (25 s). By default, Nomad allows at most 30 s.
      kill_signal  = "SIGTERM"
      kill_timeout = "30s"

      config {
        image   = "mailproxy:local"
        ports   = ["imap", "imaps", "submission", "health"]
        volumes = ["/etc/mailproxy:/etc/mailproxy:ro", "/var/lib/mailproxy:/var/lib/mailproxy"]
      }

      env {
        MAILPROXY__Node__Name      = "${node.unique.name}"
        MAILPROXY__Node__Group     = "nomad-${NOMAD_JOB_NAME}"
        MAILPROXY__Node__Address   = "${attr.unique.network.ip-address}"
        MAILPROXY__Consul__Address = "${attr.unique.network.ip-address}:8500"
        MAILPROXY__Http__Admin     = "0.0.0.0:8081"
        MAILPROXY__Drain__Forget   = "true"
      }

      resources {
        cpu    = 500
        memory = 512
      }
    }
  }
}
