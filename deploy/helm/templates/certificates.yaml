{{- $name := .Release.Name }}
{{- $labels := include "mailproxy.labels" (list . "certificates") }}
{{- if .Values.certManager.enabled }}
# Whoever can get a certificate from these issuers can be an operations node, so they sign nothing else.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-admin-root
  labels: {{- $labels | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-admin-ca
  labels: {{- $labels | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $name }}-admin-ca
  secretName: {{ $name }}-admin-ca
  duration: 87600h
  # With a new key, the nodes would not trust each other until both certificates are renewed.
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-admin-root}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-admin
  labels: {{- $labels | nindent 4 }}
spec:
  ca: {secretName: {{ $name }}-admin-ca}
{{- $peerName := include "mailproxy.peerName" . }}
{{- range $role, $names := dict "proxy" (list $peerName) "operations" (list $peerName (include "mailproxy.operationsName" .) "localhost") }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $role }}-admin
  labels: {{- $labels | nindent 4 }}
spec:
  secretName: {{ $name }}-{{ $role }}-admin
  commonName: {{ $name }}-{{ $role }}
  dnsNames: {{ toJson $names }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA}
  issuerRef: {name: {{ $name }}-admin}
{{- end }}
{{- end }}
{{- with .Values.certManager.publicIssuer }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-tls
  labels: {{- $labels | nindent 4 }}
spec:
  secretName: {{ $name }}-tls
  dnsNames: [{{ $.Values.hostName | quote }}]
  issuerRef: {{ toJson . }}
{{- end }}
