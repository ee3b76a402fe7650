# Three voters, each on a machine and a disk of its own. The first voter creates the cluster.
# The other voters wait for join tokens in the secret rpp-voter-tokens, or request them with the
# operator identity in the secret rpp-joiner.
apiVersion: v1
kind: Service
metadata:
  name: rpp-voter
spec:
  clusterIP: None
  publishNotReadyAddresses: true # voters find each other before they are ready
  selector: {app: rpp-voter}
  ports:
    - {name: api, port: 7400}
    - {name: gossip, port: 7401}
    - {name: gossip-udp, port: 7401, protocol: UDP}
---
# Clients call any voter that is ready. For clients outside Kubernetes, add "type: LoadBalancer".
apiVersion: v1
kind: Service
metadata:
  name: rpp-api
spec:
  selector: {app: rpp-voter}
  ports:
    - {name: api, port: 7400}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rpp-voter
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: rpp-voter}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rpp-voter
spec:
  serviceName: rpp-voter
  replicas: 3
  podManagementPolicy: Parallel # one voter alone has no quorum, and never becomes ready
  selector:
    matchLabels: {app: rpp-voter}
  template:
    metadata:
      labels: {app: rpp-voter}
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: rpp-voter}
      # This is only a preference, because a machine may have no zone, and an existing volume cannot change its zone.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: rpp-voter}
      containers:
        - name: node
          image: rpp-node
          imagePullPolicy: IfNotPresent
          command: [rpp-container, voter]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            # The pod finds its full name in its own hosts file, while DNS may still have its old address.
            - {name: RPP_ADVERTISE, value: $(POD).rpp-voter.rpp.svc.cluster.local}
            - {name: RPP_FOUNDER, value: rpp-voter-0}
            - {name: RPP_CLUSTER, value: prod}
            - {name: RPP_CHAIN_ID, value: "7"}
            - {name: RPP_PASSPHRASE, valueFrom: {secretKeyRef: {name: rpp-root, key: passphrase}}}
            - {name: RPP_TOKEN_FILE, value: /tokens/$(POD)}
            - {name: RPP_JOINER, value: /joiner}
            - {name: RPP_API, value: "rpp-voter-0.rpp-voter:7400,rpp-voter-1.rpp-voter:7400,rpp-voter-2.rpp-voter:7400"}
          ports:
            - {name: api, containerPort: 7400}
            - {name: gossip, containerPort: 7401}
            - {name: gossip-udp, containerPort: 7401, protocol: UDP}
          # A node exits if it cannot continue, so there is no liveness probe. Exit code 20 means degraded.
          readinessProbe:
            exec:
              command: [sh, -c, "rpp-node validator health --http 127.0.0.1:7402; case $? in 0|20) ;; *) exit 1 ;; esac"]
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            requests: {cpu: "2", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rpp}
            - {name: tokens, mountPath: /tokens, readOnly: true}
            - {name: joiner, mountPath: /joiner, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: tokens # Any token here keeps rpp-voter-0 from founding a second cluster.
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: rpp-voter-tokens, optional: true}
              - secret: {name: rpp-worker-token, optional: true}
        - name: joiner
          secret:
            secretName: rpp-joiner
            optional: true # needed only if nodes join with an operator's identity
            defaultMode: 0440
            items:
              - {key: member.json, path: member.json}
              - {key: ca.crt, path: identity/ca.crt}
              - {key: node.crt, path: identity/node.crt}
              - {key: node.key, path: identity/node.key}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
