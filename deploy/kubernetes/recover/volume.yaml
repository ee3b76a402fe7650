# The new volume of rpp-voter-0. Give it the size and the storage class that ../voters.yaml has.
# No kustomization lists this file, so that 'kubectl delete -k' cannot delete the recovered data.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-rpp-voter-0
  namespace: rpp
  labels: {app: rpp-voter}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 100Gi}
