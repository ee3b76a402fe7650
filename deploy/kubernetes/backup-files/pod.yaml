# Mounts the backups, so that 'kubectl cp' can copy them out and in, and 'rpp-node cluster verify-backup' can check them.
# With the identity of the daily backup, the pod can also write the backup of a surviving voter, or restore a backup.
apiVersion: v1
kind: Pod
metadata: {name: rpp-backup-files}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 7400
    runAsGroup: 7400
    fsGroup: 7400
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: files
      image: rpp-node
      imagePullPolicy: IfNotPresent
      command: [sleep, 12h] # The pod ends by itself, because it keeps a backup on another machine from mounting the volume.
      workingDir: /backups
      resources:
        requests: {cpu: 100m, memory: 1792Mi} # for 'cluster restore' with the state of a full cluster
        limits: {memory: 2Gi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: identity, mountPath: /var/lib/rpp}
        - {name: backups, mountPath: /backups}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: identity, persistentVolumeClaim: {claimName: rpp-backup-identity}}
    - {name: backups, persistentVolumeClaim: {claimName: rpp-backups}}
    - {name: tmp, emptyDir: {}}
