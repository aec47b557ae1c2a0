{{- if .Values.networkPolicy.enabled }}
{{- $policy := .Values.networkPolicy }}
{{- $own := dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "mailproxy" "app.kubernetes.io/instance" .Release.Name)) }}
{{- range $component := list "proxy" "operations" }}
{{- $labels := include "mailproxy.labels" (list $ $component) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $.Release.Name }}-{{ $component }}
  labels: {{- $labels | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $labels | nindent 6 }}
  policyTypes: [Ingress]
  # A rule without peers would let everybody in, so it is left out.
  ingress:
    - from: {{ concat (list $own) (ternary $policy.adminFrom list (eq $component "operations")) | toJson }}
      ports: [{port: 8083}]
    {{- with $policy.healthFrom }}
    - from: {{ toJson . }}
      ports: [{port: 8081}]
    {{- end }}
    {{- if eq $component "proxy" }}
    {{- range include "mailproxy.publicPorts" $ | fromYamlArray }}
    - ports: [{port: {{ .port }}}]
    {{- end }}
    {{- if $policy.lmtpFrom }}
    {{- range include "mailproxy.lmtpPorts" $ | fromYamlArray }}
    - from: {{ toJson $policy.lmtpFrom }}
      ports: [{port: {{ .port }}}]
    {{- end }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
