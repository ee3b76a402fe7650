package registered

import (
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// mostProofBytes bounds the size of a proof from above.
func mostProofBytes(s *system.System, logHeights []int) int64 {
	// A digest of Keccak's lanes is four varints, and a list begins with its length.
	const digestBytes, listBytes, tableBytes = 40, 3, 256
	queries := int64(s.FRI.NumQueries)
	n := s.LeastProofBytes(logHeights) + tableBytes*int64(2+len(logHeights))
	tree := func(logLeaves, capHeight, lists int) {
		top := merkle.LogCap(capHeight, logLeaves)
		n += digestBytes<<top + listBytes*(queries+4)*int64(lists)<<s.LogMasking() // salts and masks have lists of their own
		for level := top; level < logLeaves; level++ {
			n += digestBytes * min(queries, 1<<level)
		}
	}
	logRows := 0
	for _, r := range s.Rounds(logHeights) {
		tallest := s.Shape(&r).LogMax()
		logRows = max(logRows, tallest)
		tree(tallest, s.FRI.CapHeight, 1+len(r.Mats))
		for _, m := range r.Mats {
			if m.Next {
				n += int64(field.WordBytes * s.Ext.D * m.Width)
			}
		}
	}
	for _, arity := range s.Arities(logHeights) {
		logRows -= arity
		tree(logRows, s.Protocol().FoldCapHeight, 1)
	}
	return n
}

// MaxInlineBytes bounds the stored witnesses that a worker copies to its device. It passes larger witnesses, and
// all attached witnesses, in a memory file that the device can take over.
const MaxInlineBytes = 4 << 20

// What a device holds beside the matrices of a proof.
const (
	// operationBytes is the most that one operation takes while it is compiled, and
	// programBytes is what it takes afterwards.
	operationBytes, programBytes = 384, 96
	// slackBytes covers the buffers of the device's process, and a small job that waits in it.
	slackBytes = 24 << 20
)

// peakBytes is the memory of a process that proves a job alone: if it keeps buffers for the next job, and in the
// mode that needs least.
func peakBytes(s *system.System, in *outline, workers int, key engine.KeyKind) (normal, least int64) {
	other := overheadOf(s, in).bytes(workers)
	normal, least = proverBytes(s, in, workers, key)
	return normal + other, least + other
}

// plannedBytes is the memory that the log records, which does for the default key with any number of threads. More threads
// may need less, because the prover then extends a matrix or a codeword in another way.
func plannedBytes(s *system.System, in *outline, o overhead) (normal, least int64) {
	other := o.recordedBytes(engine.PlannedWorkers)
	for workers := 1; workers <= engine.PlannedWorkers; workers++ {
		n, l := proverBytes(s, in, workers, engine.DefaultClusterKey(s))
		normal, least = max(normal, n+other), max(least, l+other)
	}
	return normal, least
}

// splitOf models the split of a job.
func splitOf(s *system.System, in *outline, o overhead) engine.Split {
	return engine.SplitOf(s, in.statement.LogHeights, func(workers, logShards int) engine.ParticipantMemory {
		dims := dimensionsOf(s, in, workers, engine.DefaultClusterKey(s))
		dims.OtherBytes += o.recordedBytes(workers)
		return dims.ParticipantMemory(logShards)
	})
}

// proverBytes is peakBytes without the overhead.
func proverBytes(s *system.System, in *outline, workers int, key engine.KeyKind) (normal, least int64) {
	plans := dimensionsOf(s, in, workers, key).Plans(engine.Mode{})
	return admission.KeptPeak(plans[0].Footprint) + previousBytes(in.witnessBytes), plans.Smallest().Footprint.Peak
}

// previousBytes stands for the witness of the previous stored job, which may not have been freed yet when a proof begins.
// A split or frugal proof first frees all that it can.
func previousBytes(witnessBytes int64) int64 { return min(witnessBytes, MaxWitnessBytes) }

// dimensionsOf describes a job and its witness on a device of a cluster. The device can take the witness over, unless that is so small
// that it may lie in the heap.
func dimensionsOf(s *system.System, in *outline, workers int, key engine.KeyKind) engine.Dimensions {
	dims := engine.Dimensions{
		Sys: s, Statement: in.statement, Workers: workers, Keys: key, KeySetupInOtherBytes: true,
		Traces: engine.TraceMemory{HeldBytes: in.witnessBytes}, OtherBytes: engine.DeviceValuesBytes(s, key),
	}
	if in.witnessBytes <= MaxInlineBytes {
		dims.OtherBytes += in.witnessBytes
	}
	return dims
}

// overhead is the memory that a job needs beside the footprint of its proof, its witness and the preprocessed values.
type overhead struct {
	fixed     int64
	registers registers
}

func (o overhead) bytes(workers int) int64 { return o.fixed + o.registers.bytes(workers) }

// recordedBytes is for the figures in the log.
func (o overhead) recordedBytes(workers int) int64 {
	return o.fixed + o.registers.recordedBytes(workers)
}

// overheadOf reads every node of the circuit, so its callers keep the result.
func overheadOf(s *system.System, in *outline) overhead {
	// The statement is copied when it is decoded and into the proof file, and verifying it takes
	// extension elements for its periodic values.
	const statementCopies, proofCopies = 16, 4
	var weights int64
	for i := range s.Circuit.Tables {
		weights = max(weights, weightBytes(s, i))
	}
	heights := in.statement.LogHeights
	fixed := slackBytes + statementCopies*int64(len(in.statementFile)) +
		proofCopies*(2*mostProofBytes(s, heights)-s.LeastProofBytes(heights)) +
		operationBytes*engine.Operations(s) + weights
	return overhead{fixed, registersOf(s)}
}

// weightBytes is the memory of the factors by which the quotient folds a table's constraints. Each chunk has its own, in a
// slice that may have grown to twice their length.
func weightBytes(s *system.System, table int) int64 {
	const sumConstraints = 3 // of the lookups' running sum
	l := &s.Layout.Tables[table]
	outputs := len(s.Circuit.Tables[table].Constraints) + s.Ext.D*(len(l.Columns)+sumConstraints)
	return 2 * field.WordBytes * int64(s.Ext.D*outputs) << l.LogChunks
}

// loading predicts the memory of a device that makes a circuit's key.
type loading struct {
	sys        *system.System
	bodyBytes  int64
	operations int64
}

func loadingOf(s *system.System, bodyBytes int) loading {
	return loading{s, int64(bodyBytes), engine.Operations(s)}
}

// bytes is the most memory of the device's process.
func (l loading) bytes(workers int, key engine.KeyKind) int64 {
	_, making := engine.DeviceKeyBytes(l.sys, key, workers)
	return slackBytes + l.bodyBytes + making + operationBytes*l.operations
}

// heldBytes is the memory that remains for the key and the programs.
func (l loading) heldBytes(workers int, key engine.KeyKind) int64 {
	held, _ := engine.DeviceKeyBytes(l.sys, key, workers)
	return held + programBytes*l.operations
}
