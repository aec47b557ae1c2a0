{{- $name := printf "%s-prune" .Release.Name }}
{{- $labels := include "mailproxy.labels" (list . "prune") }}
{{- $selector := include "mailproxy.labels" (list . "proxy") | replace ": " "=" | replace "\"" "" | replace "\n" "," }}
{{- $spec := dict "serviceAccountName" $name "restartPolicy" "Never" }}
{{- $role := dict "nodeSelector" .Values.proxies.nodeSelector "tolerations" .Values.proxies.tolerations "resources" .Values.operations.resources }}
# Tells the cluster which proxies' pods exist, so that nothing waits for one that has vanished. In Consul it has only a proxy's rights.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 60
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 120
      template:
        {{- include "mailproxy.pod" (dict "root" . "component" "prune" "role" $role "config" (include "mailproxy.proxyConfig" .) "spec" $spec) | nindent 8 }}
              command:
                - sh
                - -ec
                - {{ include "mailproxy.makeToken" . }}; exec mailproxy proxies prune {{ include "mailproxy.group" . }} --pods {{ $selector }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}
