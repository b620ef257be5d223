{{- /*
Creates the Secrets of the bundled servers, unless they exist, and adds `sslmode` to a URL without it.
They aren't part of the release, so neither Helm nor Argo CD changes or deletes them.
The pod has the image and the placement of the migrations.
*/ -}}
{{- if include "windlass-platform.bundledServers" . -}}
{{- $part := include "windlass-platform.part" (list . "windlass-passwords" (merge (pick .Values.migrations "commonLabels") .Values.passwords)) | fromJson -}}
apiVersion: v1
kind: ServiceAccount
{{ include "windlass-platform.hookMetadata" (list $part "0") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "windlass-platform.hookMetadata" (list $part "0") }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  {{- if not .Values.global.databaseSecret }}
  - {apiGroups: [""], resources: [secrets], resourceNames: [windlass-bundled-postgres, windlass-bundled-postgres-apps], verbs: [get, patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "windlass-platform.hookMetadata" (list $part "1") }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: windlass-passwords}
subjects:
  - {kind: ServiceAccount, name: windlass-passwords, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: batch/v1
kind: Job
{{ include "windlass-platform.hookMetadata" (list $part "2") }}
spec:
  # Otherwise, Argo CD would wait forever for an image that can't be pulled, and not sync corrected values.
  activeDeadlineSeconds: 600
  # For `kubectl apply`, which knows no hooks, and can't change a Job.
  ttlSecondsAfterFinished: 60
  template:
    metadata:
      labels:
        {{- include "windlass.podLabels" $part | nindent 8 }}
      {{- with .Values.passwords.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- with .Subcharts.migrations }}
    spec:
      restartPolicy: Never
      serviceAccountName: windlass-passwords
      securityContext:
        {{- include "windlass.securityContext" (list . .Values.podSecurityContext) | nindent 8 }}
      {{- include "windlass.placement" . | trim | nindent 6 }}
      containers:
        - name: passwords
          image: {{ include "windlass.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "windlass.securityContext" (list . .Values.containerSecurityContext) | nindent 12 }}
          env:
            - {name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt}
          command: [node, --input-type=module, --eval]
          args:
            - |
              import { randomBytes } from 'node:crypto';
              import { readFileSync } from 'node:fs';
              const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token');
              const call = (method, path, body, type = 'json') =>
                fetch(`https://kubernetes.default.svc/api/v1/namespaces/{{ .Release.Namespace }}/secrets${path}`, {
                  method,
                  headers: { authorization: `Bearer ${token}`, 'content-type': `application/${type}` },
                  body: JSON.stringify(body),
                  signal: AbortSignal.timeout(30_000),
                });
              const read = async (response) => response.ok ? response.json() : Promise.reject(new Error(await response.text()));
              for (const server of process.argv.slice(1)) {
                // NATS would read a leading digit as the start of a number.
                const password = `w${randomBytes(24).toString('hex')}`;
                const user = { postgres: 'windlass', 'postgres-apps': 'windlass_apps' }[server];
                const url = user && `postgres://${user}:${password}@postgres:5432/windlass?sslmode=disable`;
                const name = `windlass-bundled-${server}`;
                const response = await call('POST', '', { metadata: { name }, stringData: { password, url } });
                if (response.status !== 409) await read(response);
                if (response.ok || !user) continue;
                const present = new URL(atob((await read(await call('GET', `/${name}`))).data.url));
                if (present.searchParams.has('sslmode')) continue;
                present.searchParams.set('sslmode', 'disable');
                await read(await call('PATCH', `/${name}`, { stringData: { url: present.href } }, 'merge-patch+json'));
              }
            {{- if not .Values.global.databaseSecret }}
            - postgres
            - postgres-apps
            {{- end }}
            {{- if not .Values.global.natsUrl }}
            - nats
            {{- end }}
    {{- end }}
{{- end }}

{{- define "windlass-platform.hookMetadata" -}}
metadata:
  {{- include "windlass.metadata" (first .) | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: {{ last . | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
