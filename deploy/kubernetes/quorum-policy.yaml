# A rollout ignores the disruption budget, and would restart a ready voter while another voter is down. This policy refuses
# that, so the rollout waits until every voter is ready. Until the rollout has ended, nobody can delete such a voter's pod.
# The policy does not restrict evictions or a full stop.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rpp-voter-quorum
spec:
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    objectSelector:
      matchLabels: {app: rpp-voter}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  variables:
    - name: serves
      expression: >-
        !has(oldObject.metadata.deletionTimestamp) &&
        oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
    # The controller may delete a pod before this policy has seen the new StatefulSet, so its user counts as a rollout too.
    - name: isRollout
      expression: >-
        request.userInfo.username in ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager'] ||
        params.metadata.generation != params.status.?observedGeneration.orValue(0) ||
        oldObject.metadata.labels[?'controller-revision-hash'] != params.status.?updateRevision
    - name: allAreReady
      expression: params.status.?readyReplicas.orValue(0) >= params.spec.replicas
    - name: isFullStop
      expression: has(params.metadata.deletionTimestamp)
  validations:
    - expression: "!variables.serves || !variables.isRollout || variables.allAreReady || variables.isFullStop"
      message: the rollout waits until every voter is ready, because the cluster could lose its quorum
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rpp-voter-quorum
spec:
  policyName: rpp-voter-quorum
  paramRef: {name: rpp-voter, parameterNotFoundAction: Allow} # the StatefulSet in the pod's namespace
  validationActions: [Deny]
