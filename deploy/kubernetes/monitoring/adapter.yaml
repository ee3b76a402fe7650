# prometheus-adapter serves the query in adapter-rules.yml as an external metric. Its maintainers are
# deprecating it in favour of KEDA; see keda.yaml.
apiVersion: v1
kind: ServiceAccount
metadata: {name: rpp-metrics-adapter, namespace: rpp}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: rpp-metrics-adapter-auth-delegator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator"}
subjects:
  - {kind: ServiceAccount, name: rpp-metrics-adapter, namespace: rpp}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: rpp-metrics-adapter-auth-reader, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader}
subjects:
  - {kind: ServiceAccount, name: rpp-metrics-adapter, namespace: rpp}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: rpp-external-metrics-reader, namespace: rpp}
rules:
  - {apiGroups: [external.metrics.k8s.io], resources: ["*"], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: rpp-external-metrics-reader, namespace: rpp}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rpp-external-metrics-reader}
subjects:
  - {kind: ServiceAccount, name: horizontal-pod-autoscaler, namespace: kube-system}
---
apiVersion: v1
kind: Service
metadata: {name: rpp-metrics-adapter, namespace: rpp}
spec:
  selector: {app: rpp-metrics-adapter}
  ports:
    - {name: https, port: 443, targetPort: https}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.external.metrics.k8s.io}
spec:
  group: external.metrics.k8s.io
  version: v1beta1
  service: {name: rpp-metrics-adapter, namespace: rpp}
  insecureSkipTLSVerify: true # the adapter creates a self-signed certificate at each start
  groupPriorityMinimum: 100
  versionPriority: 100
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: rpp-metrics-adapter, namespace: rpp}
spec:
  selector:
    matchLabels: {app: rpp-metrics-adapter}
  template:
    metadata:
      labels: {app: rpp-metrics-adapter}
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      serviceAccountName: rpp-metrics-adapter
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: adapter
          image: registry.k8s.io/prometheus-adapter/prometheus-adapter:v0.12.0
          args:
            - --config=/etc/adapter/adapter-rules.yml
            - --prometheus-url=http://rpp-prometheus.rpp.svc:9090
            - --metrics-relist-interval=1m
            - --cert-dir=/tmp/certificates
            - --secure-port=6443
          ports:
            - {name: https, containerPort: 6443}
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
          resources:
            requests: {cpu: 50m, memory: 128Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/adapter, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: config, configMap: {name: rpp-metrics-adapter}}
        - {name: tmp, emptyDir: {}}
