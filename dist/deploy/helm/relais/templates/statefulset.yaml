{{- $name := include "relais.name" . }}
{{- $repository := required "image.repository is empty, and there is no public image. Build one with `./relais package --image`, push it, and add --set image.repository=REGISTRY/relais" .Values.image.repository }}
{{- if regexMatch ":[^/]*$" $repository }}
{{- fail (printf "image.repository is '%s'. Move the part after the colon to image.tag" $repository) }}
{{- end }}
{{- $scheme := empty .Values.admin.tlsSecret | ternary "HTTP" "HTTPS" }}
{{- $tls := dict "cluster" (.Values.cluster.tlsSecret | default (print $name "-cluster")) "mqtt" .Values.mqtt.tlsSecret "admin" .Values.admin.tlsSecret }}
{{- $env := mergeOverwrite (dict "RELAIS_RELOAD_ON_CHANGE" "true") (.Values.env | default dict) }}
{{- $secrets := list }}
{{- range $use, $secret := $tls }}
{{- if $secret }}
{{- $secrets = append $secrets (dict "volume" (print $use "-tls") "name" $secret "path" (print "/etc/relais-tls/" $use)) }}
{{- end }}
{{- end }}
{{- range $number, $secret := .Values.fileSecrets }}
{{- $secrets = append $secrets (dict "volume" (printf "files-%d" $number) "name" $secret "path" (print "/etc/relais-secrets/" $secret)) }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "relais.metadata" (list . "") | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No node is ready without a majority, so they start together. Upgrades still replace one at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      {{- include "relais.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "relais.allLabels" (list . .Values.podLabels) | nindent 8 }}
      annotations:
        {{- /* Without the number of replicas, access rules and tenants, so that they restart no pod. */}}
        {{- $fixed := omit .Values.config "authorization" "tenants" }}
        {{- with omit (.Values.config.authorization | default dict) "rules" }}
        {{- $_ := set $fixed "authorization" . }}
        {{- end }}
        checksum/config: {{ print (include "relais.config" .) (eq (toString $env.RELAIS_RELOAD_ON_CHANGE) "true" | ternary $fixed .Values.config | toJson) | sha256sum | trunc 32 | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- with include "relais.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        {{- $restricted := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
        {{- mergeOverwrite $restricted (.Values.podSecurityContext | default dict) | toYaml | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (hasKey (.Values.affinity | default dict) "podAntiAffinity") }}
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "relais.labels" . | nindent 18 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ . }}
                labelSelector:
                  matchLabels:
                    {{- include "relais.labels" $ | nindent 20 }}
            {{- end }}
        {{- else if eq .Values.antiAffinity "required" }}
        {{- fail "affinity.podAntiAffinity would replace the rule of antiAffinity=required. Set only one of them" }}
        {{- end }}
      containers:
        - name: relais
          image: "{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: RELAIS_NODE_ID
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: RELAIS_ADMIN_PASSWORD
              valueFrom:
                secretKeyRef: { name: {{ include "relais.passwordSecret" . | quote }}, key: password }
            - name: RELAIS_JVM_OPTIONS
              value: {{ print (include "relais.jvmOptions" .) " " (.Values.jvmOptions | default "") | trim | quote }}
            {{- range $key, $value := $env }}
            - { name: {{ quote $key }}, value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }} }
            {{- end }}
          {{- with .Values.envSecrets }}
          envFrom:
            {{- range . }}
            - secretRef: { name: {{ quote . }} }
            {{- end }}
          {{- end }}
          ports:
            {{- range include "relais.listeners" . | fromYamlArray }}
            - { name: {{ .name }}, containerPort: {{ .port }} }
            {{- end }}
            - { name: admin, containerPort: 18083 }
            - { name: peers, containerPort: 7883 }
          # A node does not answer while it waits for the others or copies their data. It has a day for that.
          startupProbe:
            httpGet: { path: /health/live, port: admin, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 43200
          livenessProbe:
            httpGet: { path: /health/live, port: admin, scheme: {{ $scheme }} }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: admin, scheme: {{ $scheme }} }
            periodSeconds: 3
            timeoutSeconds: 3
          # The service must stop sending clients here before the node sends them away.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources:
            requests:
              cpu: {{ quote .Values.cpu.request }}
              memory: {{ .Values.memory }}
            limits:
              {{- with .Values.cpu.limit }}
              cpu: {{ quote . }}
              {{- end }}
              memory: {{ .Values.memory }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /var/lib/relais }
            - { name: config, mountPath: /etc/relais, readOnly: true }
            {{- range $secrets }}
            - { name: {{ .volume }}, mountPath: {{ .path }}, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          configMap: { name: {{ $name }} }
        {{- range $secrets }}
        - name: {{ .volume }}
          secret: { secretName: {{ quote .name }} }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
