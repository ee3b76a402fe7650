# Recovers the cluster from a backup onto the volume of rpp-voter-0, while no voter runs. The secret rpp-recovery has the
# sealed root and the name of the backup. The job fails, and changes nothing, if the volume has a voter's data.
apiVersion: batch/v1
kind: Job
metadata: {name: rpp-recover}
spec:
  backoffLimit: 2
  template:
    metadata:
      labels: {app: rpp-recover}
    spec:
      hostname: rpp-voter-0 # the name of the new voter
      restartPolicy: Never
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
        - name: recover
          image: rpp-node
          imagePullPolicy: IfNotPresent
          # Add further flags of 'rpp-node recover' here, such as --digest or --skip-damaged.
          command: [rpp-container, recover, --backup, /backups/$(BACKUP), --root, /recovery/root.sealed]
          env:
            - {name: BACKUP, valueFrom: {secretKeyRef: {name: rpp-recovery, key: backup}}}
            - {name: RPP_ADVERTISE, value: rpp-voter-0.rpp-voter.rpp.svc.cluster.local} # as in ../voters.yaml
            - {name: RPP_PASSPHRASE, valueFrom: {secretKeyRef: {name: rpp-root, key: passphrase}}}
          resources:
            requests: {cpu: "1", memory: 2Gi} # The state of a full cluster needs up to 1.5 GiB.
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rpp}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: recovery, mountPath: /recovery, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-rpp-voter-0}}
        - {name: backups, persistentVolumeClaim: {claimName: rpp-backups}}
        - {name: recovery, secret: {secretName: rpp-recovery, defaultMode: 0440}}
        - {name: tmp, emptyDir: {}}
