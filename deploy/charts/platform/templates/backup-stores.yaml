{{- /* The stores of the entries with `backups`, and their checks. Read next: docs/databases/backups.md. */ -}}
{{- $api := "barmancloud.cnpg.io/v1" -}}
{{- $hasPlugin := .Capabilities.APIVersions.Has $api -}}
{{- /* With `helm template` and Argo CD, `lookup` finds nothing. */ -}}
{{- $namespaces := (lookup "v1" "Namespace" "" "").items -}}

{{- /* Helm would delete a store of its last revision that lacks `keep`, also one that was created again by hand. */ -}}
{{- range $namespaces -}}
  {{- if and $hasPlugin (dig "annotations" "windlass.dev/backup-store" "" .metadata) -}}
    {{- with lookup $api "ObjectStore" .metadata.name "windlass-backups" -}}
      {{- if ne (dig "annotations" "helm.sh/resource-policy" "" .metadata) "keep" -}}
        {{- fail (printf "teams: the backup store in %s lacks the annotation that stops Helm from deleting it. Add it:\n  kubectl -n %s annotate objectstore windlass-backups --overwrite helm.sh/resource-policy=keep\n" .metadata.namespace .metadata.namespace) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- range $namespace, $key := include "windlass-platform.entryKeys" . | fromJson }}
{{- $entry := get $.Values.teams $key }}
{{- with $entry.backups }}
{{- $path := printf "%s/%s" (trimSuffix "/" .bucket) $namespace }}
{{- if and .keyless (not (hasKey (default dict $entry.databases) "serviceAccount")) }}
  {{- fail (printf "teams.%s.backups.keyless needs an account that the cloud can trust. Set teams.%s.databases.serviceAccount" $key $key) }}
{{- else if not (or .keyless (hasPrefix "s3://" .bucket)) }}
  {{- fail (printf "teams.%s.backups: the chart only supports keys for S3. Set keyless: true, or create the store yourself, as in docs/databases/backups.md" $key) }}
{{- end }}
{{- if and $namespaces (not $hasPlugin) }}
  {{- fail (printf "teams.%s.backups needs CloudNativePG's Barman Cloud plugin. Install it first, as in docs/databases/backups.md" $key) }}
{{- end }}
{{- with lookup $api "ObjectStore" $namespace "windlass-backups" }}
  {{- $kubectl := printf "kubectl -n %s" $namespace }}
  {{- $livePath := .spec.configuration.destinationPath }}
  {{- if ne $livePath $path }}
    {{- fail (printf "teams.%s.backups: the store in %s writes to %s, not to %s. Its databases would lose their backups. Correct `bucket`, or remove `backups`, which keeps the store. Only if no database uses it, delete it:\n  %s delete objectstore windlass-backups\n" $key $namespace $livePath $path $kubectl) }}
  {{- else if ne (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name }}
    {{- $annotate := printf "%s annotate objectstore windlass-backups --overwrite helm.sh/resource-policy=keep meta.helm.sh/release-name=%s meta.helm.sh/release-namespace=%s" $kubectl $.Release.Name $.Release.Namespace }}
    {{- $label := printf "%s label objectstore windlass-backups --overwrite app.kubernetes.io/managed-by=Helm" $kubectl }}
    {{- fail (printf "teams.%s.backups: %s already has a store. To keep it as it is, remove `backups`. To give it the entry's settings, run this command, and then Helm again. With Helm 4, add --force-conflicts.\n  %s && %s\n" $key $namespace $annotate $label) }}
  {{- end }}
{{- end }}
---
apiVersion: {{ $api }}
kind: ObjectStore
{{ include "windlass-platform.teamMetadata" (list $ $namespace "windlass-backups") }}
  annotations:
    # Without it, the databases would keep their WAL until their disks are full.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  retentionPolicy: {{ default "14d" .retentionPolicy | quote }}
  configuration:
    destinationPath: {{ $path | quote }}
    {{- with .endpointURL }}
    endpointURL: {{ quote . }}
    {{- end }}
    {{- if not .keyless }}
    s3Credentials:
      accessKeyId: {name: windlass-backups, key: id}
      secretAccessKey: {name: windlass-backups, key: key}
    {{- else if hasPrefix "s3://" .bucket }}
    s3Credentials: {inheritFromIAMRole: true}
    {{- else if hasPrefix "gs://" .bucket }}
    googleCredentials: {gkeEnvironment: true}
    {{- else }}
    azureCredentials: {inheritFromAzureAD: true}
    {{- end }}
    # Its checksum lets a restore detect damage.
    wal: {compression: gzip}
  instanceSidecarConfiguration:
    resources:
      requests: {cpu: 100m, memory: 128Mi}
{{- end }}
{{- end }}
