{{/* The name in every node's certificate, and the one that only operations nodes have. */}}
{{- define "mailproxy.peerName" }}{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.internal{{ end }}
{{- define "mailproxy.operationsName" }}{{ .Release.Name }}-operations.{{ .Release.Namespace }}.svc{{ end }}

{{- define "mailproxy.cluster" }}{{ .Release.Namespace }}/{{ .Release.Name }}{{ end }}

{{/* A shell word. The digest of Kubernetes' own CA tells this release from a namesake in another Kubernetes that uses the same Consul. */}}
{{- define "mailproxy.group" }}{{ include "mailproxy.cluster" . }}/$(sha256sum /etc/mailproxy/kubernetes-ca.pem | cut -c 1-12){{ end }}

{{/* A node's configuration as JSON. Takes the root context, the role's values, its defaults, and what no value may change. */}}
{{- define "mailproxy.config" }}
{{- $root := .root }}
{{- $values := $root.Values }}
{{- $_ := required "Set config.Consul.Address to the name of Consul's servers, such as https://consul.example.org:8501." (dig "Consul" "Address" "" $values.config) }}
{{- $prefix := dig "Consul" "Prefix" "mailproxy" $values.config }}
{{- $consul := dict "TokenFile" "consul.token" "SessionNode" (regexReplaceAll "[^A-Za-z0-9]" $prefix "-") }}
{{- $admin := dict "Address" $values.listenAddress "Port" 8083 "PeerName" (include "mailproxy.peerName" $root)
      "TrustedOperators" (list (include "mailproxy.operationsName" $root)) "Certificate" "admin/tls.crt" "Key" "admin/tls.key" "Authorities" "admin/ca.crt" }}
{{- $node := dict "Name" "${POD_NAME}" "Address" "${POD_IP}" "HostName" (required "Set hostName, such as mail.example.org." $values.hostName) }}
{{- $health := dict "Admin" (ternary "[::]:8081" "0.0.0.0:8081" (eq $values.listenAddress "::")) }}
{{- $defaults := dict "Consul" $consul "Log" (dict "Format" "json") }}
{{- $fixed := dict "Node" $node "Admin" $admin "Http" $health }}
{{- mergeOverwrite $defaults .defaults (deepCopy $values.config) (deepCopy .role.config) $fixed .fixed | toPrettyJson }}
{{- end }}

{{- define "mailproxy.proxyConfig" }}
{{- $listeners := list }}
{{- range .Values.proxies.listeners }}
  {{- $listener := merge (deepCopy .) (dict "Address" $.Values.listenAddress) }}
  {{- if eq .Protocol "lmtp" }}
    {{- if not $.Values.networkPolicy.enabled }}{{ fail "Any pod could deliver mail to an lmtp listener. Set networkPolicy.enabled, and name the senders in networkPolicy.lmtpFrom." }}{{ end }}
  {{- else if $.Values.proxies.trustedPeers }}
    {{- $listener = merge $listener (dict "ProxyHeader" "required" "TrustedPeers" $.Values.proxies.trustedPeers) }}
  {{- end }}
  {{- $listeners = append $listeners $listener }}
{{- end }}
{{- range $name := list "ConsulTokenFile" "DoveadmPasswordFile" }}
  {{- if or (dig "Admin" $name "" $.Values.config) (dig "Admin" $name "" $.Values.proxies.config) }}{{ fail (printf "Admin.%s is not for proxies. Set it in operations.config." $name) }}{{ end }}
{{- end }}
{{- $defaults := dict "Tls" (dict "Certificate" "tls/tls.crt" "Key" "tls/tls.key") }}
{{- $drain := dict "Deadline" (printf "%ds" (int .Values.proxies.drainSeconds)) "Forget" true }}
{{- $fixed := dict "Listeners" $listeners "Drain" $drain "Admin" (dict "TokenFile" "/tmp/admin.token") }}
{{- include "mailproxy.config" (dict "root" . "role" .Values.proxies "defaults" $defaults "fixed" $fixed) }}
{{- end }}

{{- define "mailproxy.operationsConfig" }}
{{- if dig "Http" "Listen" "" .Values.config }}{{ fail "Operations nodes serve no users. Set Http.Listen in proxies.config." }}{{ end }}
{{- $fixed := dict "Admin" (dict "TokenFile" "admin.token" "ConsulTokenFile" "operator.token") }}
{{- include "mailproxy.config" (dict "root" . "role" .Values.operations "defaults" dict "fixed" $fixed) }}
{{- end }}

{{/* The ports for users as a list in YAML, each with "name" and "port". */}}
{{- define "mailproxy.publicPorts" }}
{{- range .Values.proxies.listeners }}
{{- if ne .Protocol "lmtp" }}
- {name: {{ .Protocol | trunc 9 }}-{{ .Port }}, port: {{ .Port }}}
{{- end }}
{{- end }}
{{- with dig "Http" "Listen" "" .Values.proxies.config }}
- {name: http, port: {{ regexFind "[0-9]+$" . }}}
{{- end }}
{{- end }}

{{- define "mailproxy.lmtpPorts" }}
{{- range .Values.proxies.listeners }}
{{- if eq .Protocol "lmtp" }}
- {name: lmtp-{{ .Port }}, port: {{ .Port }}}
{{- end }}
{{- end }}
{{- end }}
