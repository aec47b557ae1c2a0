# The image of a proxy or a reference store. It is built from the tarball:
#
#   deploy/tarball/build
#   docker build --file deploy/containers/Dockerfile --tag mailproxy dist
ARG BASE=debian:13-slim
FROM ${BASE}

RUN apt-get update \
  && apt-get satisfy --yes --no-install-recommends 'ca-certificates, libssl3 | libssl3t64 | libssl4, libldap-2.5-0 | libldap2, libgssapi-krb5-2' \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --uid 10001 --user-group --home-dir /var/lib/mailproxy --shell /usr/sbin/nologin mailproxy \
  && install -d -o mailproxy -g mailproxy -m 700 /var/lib/mailproxy \
  && ln -s /opt/mailproxy/mailproxy /usr/local/bin/mailproxy

# The build context (dist) must contain only one tarball.
ADD mailproxy-*-linux-*.tar.gz /opt/

USER 10001:10001
ENV MAILPROXY_CONFIG=/etc/mailproxy/proxy.json DOTNET_EnableDiagnostics=0
EXPOSE 25 110 143 465 587 993 995 4190 8081
ENTRYPOINT ["mailproxy"]
CMD ["proxy"]
