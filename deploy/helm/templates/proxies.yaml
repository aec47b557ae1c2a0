{{- $name := .Release.Name }}
{{- if gt (len $name) 40 }}{{ fail "Give the release a name of at most 40 characters, so that the pods' names fit." }}{{ end }}
{{- $labels := include "mailproxy.labels" (list . "proxy") }}
{{- $ports := include "mailproxy.publicPorts" . | fromYamlArray }}
{{- $lmtpPorts := include "mailproxy.lmtpPorts" . | fromYamlArray }}
{{- $spec := dict "terminationGracePeriodSeconds" (add .Values.proxies.drainSeconds 30) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  {{- if not .Values.autoscaler.enabled }}
  replicas: {{ .Values.proxies.replicas }}
  {{- end }}
  minReadySeconds: 5
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    {{- include "mailproxy.pod" (dict "root" . "component" "proxy" "role" .Values.proxies "config" (include "mailproxy.proxyConfig" .) "spec" $spec) | nindent 4 }}
          command:
            - sh
            - -ec
            - {{ include "mailproxy.makeToken" . }}; exec mailproxy proxy --set Node:Group={{ include "mailproxy.group" . }}
          ports:
            - {name: health, containerPort: 8081}
            - {name: admin, containerPort: 8083}
            {{- range concat $ports $lmtpPorts }}
            - {name: {{ .name }}, containerPort: {{ .port }}}
            {{- end }}
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 2
            timeoutSeconds: 5
          {{- include "mailproxy.liveness" . | nindent 10 }}
          lifecycle:
            # A stopping pod leaves the service at once, but load balancers need some seconds to notice.
            preStop:
              exec:
                command: [sleep, "10"]
{{- if $ports }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Keeps the clients' addresses. Otherwise all users would share one limit against brute force.
  externalTrafficPolicy: Local
  {{- end }}
  selector: {{- $labels | nindent 4 }}
  ports: {{ toJson $ports }}
{{- end }}
{{- if $lmtpPorts }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-lmtp
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports: {{ toJson $lmtpPorts }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
{{- if .Values.autoscaler.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ .Values.autoscaler.minReplicas }}
  maxReplicas: {{ .Values.autoscaler.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ .Values.autoscaler.cpuPercent }}}
  behavior:
    # The clients of a pod that goes all log in again, which would look like new load.
    scaleDown:
      policies: [{type: Pods, value: 1, periodSeconds: 300}]
{{- end }}
