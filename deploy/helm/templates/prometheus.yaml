{{- if .Values.prometheus.enabled }}
{{- $cluster := include "mailproxy.cluster" . }}
{{- $labels := include "mailproxy.labels" (list . "monitoring") | fromYaml | merge (deepCopy .Values.prometheus.labels) }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: mailproxy, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
  podMetricsEndpoints:
    - port: health
      relabelings:
        - {targetLabel: job, replacement: mailproxy}
        - {targetLabel: mailproxy_cluster, replacement: {{ $cluster }}}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
---
{{- /* Each release has the rules for its own cluster. It knows that this cluster should exist, also if it has never been seen. */}}
{{- $alerts := .Files.Get "files/alerts.yml" | fromYaml }}
{{- $own := printf "label_replace(vector(1), \"mailproxy_cluster\", %q, \"\", \"\")" $cluster }}
{{- range (first $alerts.groups).rules }}
  {{- if eq .alert "NoNodeReports" }}
    {{- $_ := set . "expr" (printf "absent(mailproxy_node_ready{mailproxy_cluster=%q})" $cluster) }}
  {{- else if not (contains "mailproxy-ports" .expr) }}
    {{- $_ := set . "expr" (printf "(%s) and on (mailproxy_cluster) %s" .expr $own) }}
  {{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson $labels }}
spec: {{- toYaml $alerts | nindent 2 }}
{{- end }}
