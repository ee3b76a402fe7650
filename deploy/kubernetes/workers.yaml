# Workers keep no state. Each worker joins with the pool token in the secret rpp-worker-token when it
# starts, and the leader removes the worker after it has stopped. Without that token, the init container
# joins with the operator identity in rpp-joiner.
# There is no replica count, because the autoscaler owns it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rpp-worker
spec:
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 25%}
  selector:
    matchLabels: {app: rpp-worker}
  template:
    metadata:
      labels: {app: rpp-worker}
      # Without this, the Cluster Autoscaler would never remove a machine that has a worker.
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: "data,tmp"}
    spec:
      terminationGracePeriodSeconds: 3690 # exceeds --drain-timeout; an idle worker exits at once
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: join
          image: rpp-node
          imagePullPolicy: IfNotPresent
          command: [rpp-container, join-worker]
          env:
            - {name: RPP_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: RPP_TOKEN_FILE, value: /tokens/worker}
            - {name: RPP_IDENTITY, value: /joiner}
            - {name: RPP_API, value: "rpp-voter-0.rpp-voter:7400,rpp-voter-1.rpp-voter:7400,rpp-voter-2.rpp-voter:7400"}
          resources: &resources
            requests: {cpu: "2", memory: 4Gi}
            # The kubelet kills the whole worker at this limit, unless it has singleProcessOOMKill; see docs/operate/kubernetes.md.
            limits: {memory: 4Gi} # the device uses up to three quarters of this limit
          securityContext: &security
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rpp}
            - {name: tokens, mountPath: /tokens, readOnly: true}
            - {name: joiner, mountPath: /joiner, readOnly: true}
      containers:
        - name: node
          image: rpp-node
          imagePullPolicy: IfNotPresent
          command: [rpp-container, worker, --drain-timeout=61m] # covers a proof of one hour
          # On spot nodes, add this line with your cloud's notice from docs/operate/pools.md:
          # args: [--reclaim-signal=TERM, --reclaim-notice=10s]
          env:
            - {name: RPP_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: RPP_TOKEN_FILE, value: /tokens/worker}
            # Without this variable, the worker would start a thread for every core of its node.
            - {name: GOMAXPROCS, valueFrom: {resourceFieldRef: {resource: requests.cpu, divisor: "1"}}}
          ports:
            - {name: api, containerPort: 7400}
            - {name: gossip, containerPort: 7401}
            - {name: gossip-udp, containerPort: 7401, protocol: UDP}
          readinessProbe:
            exec:
              command: [sh, -c, "rpp-node validator health --http 127.0.0.1:7402; case $? in 0|20) ;; *) exit 1 ;; esac"]
            periodSeconds: 10
            timeoutSeconds: 5
          resources: *resources
          securityContext: *security
          volumeMounts:
            - {name: data, mountPath: /var/lib/rpp}
            - {name: tokens, mountPath: /tokens, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: data, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        - name: tokens
          secret: {secretName: rpp-worker-token, optional: true, defaultMode: 0440}
        - name: joiner
          secret:
            secretName: rpp-joiner
            optional: true
            defaultMode: 0440
            items:
              - {key: member.json, path: member.json}
              - {key: ca.crt, path: identity/ca.crt}
              - {key: node.crt, path: identity/node.crt}
              - {key: node.key, path: identity/node.key}
