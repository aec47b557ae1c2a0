# One proxy, with its configuration in the folder ./mailproxy. deploy/README.md has the commands.
services:
  proxy:
    image: mailproxy
    restart: unless-stopped
    ports: ["143:143", "993:993", "110:110", "995:995"]
    volumes:
      - ./mailproxy:/etc/mailproxy:ro
      - state:/var/lib/mailproxy
      # The spool for slow senders can take 1 GiB, so it is on a disk.
      - /tmp
    # Must be longer than Drain:Deadline, so that the proxy has time to end each session with a goodbye (such as IMAP's BYE).
    stop_grace_period: 40s
    read_only: true
    tmpfs: [/var/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    sysctls:
      net.ipv4.ip_unprivileged_port_start: 0
    ulimits:
      nofile: 524288
    healthcheck:
      test: [CMD, mailproxy, proxies]
      interval: 30s
      start_period: 30s

volumes:
  state:
