package jobspec

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
)

// WitnessSource says where a worker gets the input of a job.
type WitnessSource uint8

const (
	FromVoters   WitnessSource = iota // The voters store the witness.
	FromCaller                        // The caller stays connected, and sends the witness to the worker.
	FromChildren                      // The input is the released proofs of other jobs.
)

// KeySource says where a device gets the proving key of a job.
type KeySource uint8

const (
	DerivedKey    KeySource = iota // The leader derives the key of a family, and every node caches it.
	RegisteredKey                  // The device builds the key from a circuit that the tenant has registered.
	CompiledKey                    // The device compiles a program of its set of aggregation programs.
	NoKey                          // The device only verifies the input.
)

// Kind has the properties in which the kinds of job differ. Code that schedules, proves or serves jobs reads the
// property that it depends on, so that a new kind needs a new row in the table below.
//
// The encodings and the rules of the replicated log do not use the table, because they must never change.
type Kind struct {
	Description string // completes the sentence "The job is ..."
	Witness     WitnessSource
	Key         KeySource
	LogVersion  uint32 // the log version that introduced the kind
	Splittable  bool   // Several devices can share the work of one proof.
	Bundleable  bool   // The job can be part of a bundle.
	HasChain    bool   // The spec has a chain ID.
	// Recursive means that the input consists of proofs that the cluster has verified, and that the result is an
	// aggregate file.
	Recursive bool
	// Untrusted means that a tenant wrote the circuit. Such a job can be very large or slow, or crash in every
	// attempt. It therefore has its own limits, and its outcome says nothing about the health of a node.
	Untrusted bool
}

var (
	familyKind = Kind{
		Description: "for a built-in family", Witness: FromVoters, Key: DerivedKey, LogVersion: 1,
		Splittable: true, Bundleable: true, HasChain: true,
	}
	storedKind = Kind{
		Description: "for a registered circuit", Witness: FromVoters, Key: RegisteredKey, LogVersion: fsm.CircuitsVersion,
		Splittable: true, Untrusted: true,
	}
	attachedKind = Kind{
		Description: "for a registered circuit", Witness: FromCaller, Key: RegisteredKey, LogVersion: fsm.CircuitsVersion,
		Splittable: true, Untrusted: true,
	}
	nodeKind = Kind{
		Description: "a node of an aggregation", Witness: FromChildren, Key: CompiledKey, LogVersion: fsm.AggregatesVersion,
		HasChain: true, Recursive: true,
	}
	importKind = Kind{
		Description: "a node of an aggregation", Witness: FromVoters, Key: NoKey, LogVersion: fsm.AggregatesVersion,
		HasChain: true, Recursive: true,
	}
)

// KindOf returns the kind of the job that has a spec.
func KindOf(s *spec.Spec) Kind { return kindOf(s.Family, s.Attached, s.IsImport()) }

// KindOfJob returns the kind of a job in the replicated state, without decoding its spec.
func KindOfJob(s *fsm.Statement) Kind { return kindOf(s.Family, s.Attached, !s.IsNode()) }

// KindOfFamily returns the kind of those jobs of a family that are neither attached nor imported.
func KindOfFamily(family string) Kind { return kindOf(family, false, false) }

func kindOf(family string, attached, imported bool) Kind {
	switch {
	case family == spec.Registered && attached:
		return attachedKind
	case family == spec.Registered:
		return storedKind
	case family == spec.Aggregate && imported:
		return importKind
	case family == spec.Aggregate:
		return nodeKind
	}
	return familyKind
}
