# The daily backup; docs/operate/kubernetes.md has the steps.
#   kubectl apply -k deploy/kubernetes/backup
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rpp
resources: [backup.yaml]
images:
  - name: rpp-node # as in ../kustomization.yaml
    newName: rpp-node
    newTag: 0.10.0
