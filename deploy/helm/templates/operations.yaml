{{- $name := printf "%s-operations" .Release.Name }}
{{- $labels := include "mailproxy.labels" (list . "operations") }}
{{- $spec := dict "terminationGracePeriodSeconds" 60 }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.operations.replicas }}
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    {{- include "mailproxy.pod" (dict "root" . "component" "operations" "role" .Values.operations "config" (include "mailproxy.operationsConfig" .) "spec" $spec) | nindent 4 }}
          ports:
            - {name: health, containerPort: 8081}
            - {name: admin, containerPort: 8083}
          # Not /readyz: commands are needed most while Consul or the directory fails, and before the first store is added.
          readinessProbe:
            tcpSocket: {port: admin}
            periodSeconds: 2
          {{- include "mailproxy.liveness" . | nindent 10 }}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        {{- if kindIs "string" .Values.operations.storageClassName }}
        storageClassName: {{ .Values.operations.storageClassName | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.operations.storage }}}
---
# The name has the address of each node, so that a command tries the other if one has just gone.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- $labels | nindent 4 }}
  ports: [{name: admin, port: 8083}]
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
