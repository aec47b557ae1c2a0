# Modules for Prometheus's blackbox exporter. Each connects as a mail client does, and verifies the certificate. None logs in.
# deploy/README.md has the scrape job. The exporter ends each line with a line feed, so "\r" makes that CRLF.
# The probes use IPv4, and IPv6 only for a name without an IPv4 address. To probe IPv6 as well, copy a module with ip6.
modules:
  imaps:
    prober: tcp
    timeout: 9s
    tcp:
      preferred_ip_protocol: ip4
      tls: true
      query_response:
        - expect: '^\* OK'
        - send: "a LOGOUT\r"
        - expect: '^a OK'
  imap:
    prober: tcp
    timeout: 9s
    tcp:
      preferred_ip_protocol: ip4
      query_response:
        - expect: '^\* OK'
        - send: "a STARTTLS\r"
        - expect: '^a OK'
        - starttls: true
        - send: "b LOGOUT\r"
        - expect: '^b OK'
  pop3s:
    prober: tcp
    timeout: 9s
    tcp:
      preferred_ip_protocol: ip4
      tls: true
      query_response:
        - expect: '^\+OK'
        - send: "QUIT\r"
        - expect: '^\+OK'
  pop3:
    prober: tcp
    timeout: 9s
    tcp:
      preferred_ip_protocol: ip4
      query_response:
        - expect: '^\+OK'
        - send: "STLS\r"
        - expect: '^\+OK'
        - starttls: true
        - send: "QUIT\r"
        - expect: '^\+OK'
  smtps:
    prober: tcp
    timeout: 9s
    tcp:
      preferred_ip_protocol: ip4
      tls: true
      query_response:
        - expect: '^220 '
        - send: "QUIT\r"
        - expect: '^221 '
  smtp:
    prober: tcp
    timeout: 9s
    tcp:
      preferred_ip_protocol: ip4
      query_response:
        - expect: '^220 '
        - send: "EHLO monitor.invalid\r"
        - expect: '^250 '
        - send: "STARTTLS\r"
        - expect: '^220 '
        - starttls: true
        - send: "QUIT\r"
        - expect: '^221 '
