package metrics

import (
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/system/verifier"
)

// other stands for every value outside a closed set.
const other = "other"

// backend is the only proof system; the label is there because dashboards select on it.
const backend = "plonky3"

// invalidWitness is the failure that no prover can help.
const invalidWitness = "invalid-witness"

// A set is the closed list of a label's values.
type set []string

// of returns the value itself if the set has it. Words may be joined by spaces, as the
// scheduler prints them.
func (s set) of(value string) string {
	if value = strings.ReplaceAll(value, " ", "-"); slices.Contains(s, value) {
		return value
	}
	return other
}

var (
	families = familyLabels()

	// classes are the scheduler's priority classes.
	classes = set{"consensus", "state", "pruning", "transaction"}

	// failures are why a proof was not made.
	failures = set{invalidWitness, "crashed", "out-of-memory", "time-limit", "declined", "unavailable", "rejected", "internal"}

	// tampers are what was refused: a consensus witness for a VRF proof or for the rest of
	// its quorum, any other witness, a key, a proof file, what a worker made.
	tampers = set{"vrf", "quorum", "witness", "key", "proof", "worker"}

	jobStates         = set{"accepted", "released", "failed", "cancelled", "quarantined", "revived"}
	leaseEvents       = set{"grant", "adoption", "steal", "steal-abandoned", "hedge", "expiry", "suspicion", "dispute", "split", "join", "recall", "device-quarantined", "spec-quarantined", "feed", "feed-failed", "caller-absent", "pause", "preemption"}
	aggregationStates = set{"accepted", "released", "failed", "cancelled"}
	receipts          = set{"signed", "rejected", "unavailable"}
	liveness          = set{"alive", "suspect", "dead", "left"}
	crashes           = set{"crashed", "out-of-memory", "time-limit"}
	certificates      = set{"node", "issuer", "root"}
	cpuRoles          = set{"voter", "worker", "device"}
	gpus              = set{"0", "1", "2", "3", "4", "5", "6", "7"}
)

// familyLabels lists the names of all circuit families, the one name that all registered circuits share,
// and the name of the nodes of aggregations.
func familyLabels() set {
	var s set
	for _, f := range circuit.Families() {
		s = append(s, f.Name)
	}
	return append(s, spec.Registered, spec.Aggregate)
}

// rejections are the codes with which a proof file is rejected.
func rejections() set {
	var s set
	for _, c := range verifier.Codes() {
		s = append(s, string(c))
	}
	for _, c := range family.Codes() {
		s = append(s, string(c))
	}
	return s
}

// outcomes are how a request may end.
func outcomes() set {
	s := set{"ok", "canceled", "deadline_exceeded"}
	for _, c := range fault.Codes() {
		s = append(s, string(c))
	}
	return s
}
