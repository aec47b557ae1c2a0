"""Dovecot's proxy and nginx on the proxy's machine, in front of the same store. Neither asks a directory."""
from rigs import dovecot, namespaces, nginx

from .clients import Ports
from .site import DOVECOTS, WanSite


def start_dovecot(site: WanSite) -> Ports:
    ports = Ports(imaps=1993, pop3s=1995, mx=24, mx_is_lmtp=True)  # Dovecot passes LMTP on to the port on which it listens.
    store = f"nopassword=y proxy=y host={site.address_of(DOVECOTS[0])} starttls=yes"
    site.write("peer-dovecot.conf", f"""
        base_dir = {site.folder}/peer-dovecot
        state_dir = {site.folder}/peer-dovecot
        log_path = /dev/stderr
        listen = {site.address_of("proxy")}
        protocols = imap pop3 lmtp
        ssl_cert = <{site.folder}/tls.crt
        ssl_key = <{site.folder}/tls.key
        ssl_ca = <{site.folder}/ca.crt
        ssl_require_crl = no
        lmtp_proxy = yes
        passdb {{
          driver = static
          args = {store}
        }}
        service imap-login {{
          inet_listener imaps {{
            port = {ports.imaps}
          }}
        }}
        service pop3-login {{
          inet_listener pop3s {{
            port = {ports.pop3s}
          }}
        }}
        service lmtp {{
          inet_listener lmtp {{
            port = {ports.mx}
          }}
        }}
        """)
    command = [*namespaces.new(*namespaces.OWN_PROCESSES), *dovecot.command(site.folder / "peer-dovecot.conf")]
    site.start_at("proxy", ports.mx, *command, name="peer-dovecot")
    return ports


def start_nginx(site: WanSite) -> Ports:
    ports = Ports(imaps=2993, pop3s=2995)
    site.write("nginx.conf", f"""
        load_module modules/ngx_mail_module.so;
        master_process off; pid {site.folder}/nginx.pid; error_log stderr;
        events {{}}
        http {{
          access_log off;
          map $http_auth_protocol $port {{ imap 143; pop3 110; }}
          server {{
            listen 127.0.0.1:8080;
            add_header Auth-Status OK; add_header Auth-Server {site.address_of(DOVECOTS[0])}; add_header Auth-Port $port;
            return 200;
          }}
        }}
        mail {{
          auth_http 127.0.0.1:8080; ssl_protocols TLSv1.3;
          ssl_certificate {site.folder}/tls.crt; ssl_certificate_key {site.folder}/tls.key;
          server {{ listen {ports.imaps} ssl; protocol imap; }}
          server {{ listen {ports.pop3s} ssl; protocol pop3; }}
        }}""")
    site.start_at("proxy", ports.imaps, *nginx.command(site.folder / "nginx.conf"), name="nginx")
    return ports
