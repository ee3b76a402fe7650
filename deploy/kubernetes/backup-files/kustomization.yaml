# Access to the volume of the backups; docs/operate/kubernetes.md has the steps.
#   kubectl apply -k deploy/kubernetes/backup-files
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rpp
resources: [pod.yaml]
images:
  - name: rpp-node # as in ../kustomization.yaml
    newName: rpp-node
    newTag: 0.10.0
