{{/* Takes a list of the root context and the component. */}}
{{- define "mailproxy.labels" -}}
app.kubernetes.io/name: mailproxy
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/*
What all pods have in common, up to the inside of their only container. Takes root, component, role (its values) and config.
Each pod carries its configuration as an annotation. So a change reaches only new pods, and the old ones keep theirs if a rollout stalls.
*/}}
{{- define "mailproxy.pod" -}}
{{- $name := .root.Release.Name }}
{{- $isOperations := eq .component "operations" }}
metadata:
  labels: {{- include "mailproxy.labels" (list .root .component) | nindent 4 }}
  annotations:
    {{- with .role.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
    mailproxy/config: | {{- .config | nindent 6 }}
spec:
  {{- toYaml .spec | nindent 2 }}
  automountServiceAccountToken: {{ eq .component "prune" }}
  enableServiceLinks: false
  imagePullSecrets: {{ toJson .root.Values.imagePullSecrets }}
  nodeSelector: {{ toJson .role.nodeSelector }}
  tolerations: {{ toJson .role.tolerations }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
    sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "0"}]
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{- include "mailproxy.labels" (list .root .component) | nindent 10 }}
  volumes:
    - {name: temporary, emptyDir: {}}
    {{- if not $isOperations }}
    - {name: state, emptyDir: {}}
    {{- end }}
    - name: files
      projected:
        defaultMode: 0440
        sources:
          - downwardAPI:
              items: [{path: proxy.json, fieldRef: {fieldPath: "metadata.annotations['mailproxy/config']"}}]
          - secret: {name: {{ $name }}}
          - secret:
              name: {{ $name }}-{{ ternary "operations" "proxy" $isOperations }}-admin
              items: [{key: tls.crt, path: admin/tls.crt}, {key: tls.key, path: admin/tls.key}, {key: ca.crt, path: admin/ca.crt}]
          {{- if $isOperations }}
          - secret: {name: {{ $name }}-operations}
          {{- else }}
          - secret:
              name: {{ $name }}-tls
              items: [{key: tls.crt, path: tls/tls.crt}, {key: tls.key, path: tls/tls.key}]
          - configMap:
              name: kube-root-ca.crt
              items: [{key: ca.crt, path: kubernetes-ca.pem}]
          {{- end }}
  containers:
    - name: mailproxy
      image: {{ required "Set image to the one that you have built from deploy/containers/Dockerfile." .root.Values.image | quote }}
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
      resources: {{ toJson .role.resources }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: files, mountPath: /etc/mailproxy, readOnly: true}
        - {name: state, mountPath: /var/lib/mailproxy}
        - {name: temporary, mountPath: /tmp}
        # Kerberos keeps its replay cache here.
        - {name: temporary, mountPath: /var/tmp}
{{- end }}

{{/* A command line for sh. Nodes know each other by their certificates, so a proxy's token serves only the commands in its own pod. */}}
{{- define "mailproxy.makeToken" }}(umask 077; head -c 24 /dev/urandom | base64 > /tmp/admin.token){{ end }}

{{- define "mailproxy.liveness" -}}
livenessProbe:
  httpGet: {path: /livez, port: health}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
{{- end }}
