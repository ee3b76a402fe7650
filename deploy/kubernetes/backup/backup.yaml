# Writes a backup with proofs every day, and keeps the last seven. The job acts as an operator. It
# creates that identity once, from the token in the secret rpp-backup-token. The identity has a volume
# of its own, so that a copy of the backups does not contain its key.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: rpp-backup-identity}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: rpp-backups}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 800Gi} # seven backups and the one that is being written; each is smaller than a voter's volume
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: rpp-backup}
spec:
  schedule: "17 1 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 8 # The attempts span about twenty minutes.
      activeDeadlineSeconds: 82800 # A job that waits for its token must not block the next day's job.
      template:
        metadata:
          labels: {app: rpp-backup}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 7400
            runAsGroup: 7400
            fsGroup: 7400
            fsGroupChangePolicy: OnRootMismatch # rpp-node refuses a private key that the group can read
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: rpp-node
              imagePullPolicy: IfNotPresent
              command: [rpp-container, backup, /backups]
              env:
                - {name: RPP_DATA, value: /var/lib/rpp/operator}
                - {name: RPP_TOKEN_FILE, value: /tokens/operator}
              resources:
                requests: {cpu: 100m, memory: 1280Mi} # for the state of a full cluster
                limits: {memory: 2Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: identity, mountPath: /var/lib/rpp}
                - {name: backups, mountPath: /backups}
                - {name: tokens, mountPath: /tokens, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - {name: tmp, emptyDir: {}}
            - {name: identity, persistentVolumeClaim: {claimName: rpp-backup-identity}}
            - {name: backups, persistentVolumeClaim: {claimName: rpp-backups}}
            - name: tokens
              secret: {secretName: rpp-backup-token, optional: true, defaultMode: 0440}
