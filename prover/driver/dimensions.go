package driver

import (
	"rpp-node/prover/field"
	"rpp-node/prover/handover"
	"rpp-node/prover/stark"
	"rpp-node/prover/stark/footprint"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Dimensions holds everything on which the memory of a proof depends. Its methods predict that memory for each Mode.
// Package footprint models the prover's own buffers, and this file adds what depends on the caller and on a user's
// circuit: the witness, the periodic columns and the encoded proof. All sizes are in bytes.
//
// A plan is a mode together with a kind of proving key. A split is a proof that several processes (participants) share.
// Each holds some blocks, which are ranges of the extended rows. A frugal proof recomputes rows instead of storing them.
type Dimensions struct {
	Sys        *system.System
	Statement  *verifier.Statement
	Workers    int   // the device's threads
	OtherBytes int64 // the memory that the process needs beside the proof
	Traces     TraceMemory
	// Keys is the set of kinds of key that Plans may use. If the key already exists, the set has only its kind. The
	// zero value stands for KeyOrdinary. Unless KeySetupInOtherBytes is set, Footprint and ParticipantMemory predict an
	// ordinary key for every kind but KeyDivided.
	Keys KeyKind
	// KeySetupInOtherBytes says that OtherBytes includes the preprocessed values and the building of the key, as it does for a
	// cluster's job. The footprint of each plan is then exactly the result of Footprint.
	KeySetupInOtherBytes bool
	// BuiltIn says that the circuit is part of this program (a circuit family, or a node of an aggregate) and not a user's.
	// Its traces are generated outside the Go heap from a small witness, and its proof is small. Only the heights of the
	// statement are read.
	BuiltIn bool
}

// footprintInput converts the dimensions to the input of package footprint.
func (s Dimensions) footprintInput() footprint.Proof {
	input := footprint.Proof{
		Sys:        s.Sys,
		LogHeights: s.Statement.LogHeights,
		Workers:    s.Workers,
		DividedKey: s.Keys == KeyDivided,
	}
	// Without KeySetupInOtherBytes, Dimensions.plan makes this correction instead, and for every kind of key.
	keyIsUnmodelled := s.Keys.Name() != "" && !s.Keys.Traits().ModelledByFootprint
	if keyIsUnmodelled && s.KeySetupInOtherBytes {
		input.MoreKeyBytes = PlanKey(s.Sys, s.Keys).Memory(s.Workers).FootprintCorrection(s.Keys)
	}
	return input
}

// KeyBytes is the part of a mode's footprint that the extended rows of a divided key (see NewDividedKey) may take.
func (s Dimensions) KeyBytes(m Mode) int64 {
	switch p := s.footprintInput(); {
	case m.Split && m.Blocks > 0:
		return p.KeyBytes(m.LogShards, m.Blocks)
	case m.Frugal: // one coset at a time
		return p.KeyBytes(s.Sys.FRI.LogBlowup, 1)
	default: // all rows, as a single block
		return p.KeyBytes(0, 1)
	}
}

// Footprint predicts the memory of the process. Unlike the proofs of built-in circuits, a user's proof
// can have long periodic columns, and can itself be large.
func (s Dimensions) Footprint(m Mode) stark.Footprint { return s.correctedFootprint(m, 0) }

// correctedFootprint is Footprint for a key that is keyCorrection bytes larger than Footprint assumes, or smaller if
// that is negative. The model of a split takes no correction.
func (s Dimensions) correctedFootprint(m Mode, keyCorrection int64) stark.Footprint {
	if m.Split {
		return participantFootprint(m, s.ParticipantMemory(m.LogShards))
	}
	input := s.footprintInput()
	input.MoreKeyBytes += keyCorrection
	f := baseFootprint(input, m)
	if s.BuiltIn {
		f.Peak += builtInWitnessBytes + s.OtherBytes
		return f
	}
	extended, heap := s.extraBytes(false)
	f.Peak += extended + heap + s.OtherBytes
	f.Buffers += extended
	f.Heap += heap
	if m.Frugal {
		// A frugal proof frees the witness as it moves the traces out, so the witness counts only during that move.
		f.Peak = max(f.Peak, s.loadingBytes())
	} else {
		f.Peak += s.Traces.HeldBytes
	}
	if m.GPU {
		values := s.cpuFallbackBytes()
		f.Peak += values
		for stage := range f.Mapped {
			f.Mapped[stage] += values
		}
	}
	return f
}

// ParticipantMemory predicts the memory of a participant of a split with 2^logShards shards, as a function of the
// number of blocks of rows that the participant holds.
func (s Dimensions) ParticipantMemory(logShards int) ParticipantMemory {
	z := s.footprintInput().Participant(logShards)
	if s.BuiltIn {
		z.Other += builtInWitnessBytes + s.OtherBytes
		return z
	}
	extended, heap := s.extraBytes(true)
	z.Other += extended + heap + s.OtherBytes
	if s.Traces.InPlace { // OtherBytes already includes the traces.
		z.Traces = 0
	}
	z.Mapped += s.panelBytes()
	// Even with a single block, the prediction must cover the peak while the witness is loaded, so any shortfall is
	// added. Relayed lies outside this process, so it does not help to cover that peak.
	surplus := z.WithoutOverlap().Bytes(1) - z.Relayed - s.loadingBytes()
	z.Traces += max(0, -surplus)
	z.Overlap = min(z.Overlap, max(0, surplus))
	return z
}

// loadingBytes returns the memory of the process while it moves the traces out of a witness that is freed only
// afterwards, so that both copies exist. It returns 0 for any other witness.
func (s Dimensions) loadingBytes() int64 {
	if !s.Traces.FreesLate {
		return 0
	}
	return footprint.ParticipantProcessBytes + s.OtherBytes + 2*s.Traces.HeldBytes
}

// panelBytes returns the size of the buffer in which a participant recovers the witness from its own rows, a few
// columns (a panel) at a time, for a helper that joins the proof.
func (s Dimensions) panelBytes() (peak int64) {
	if s.Traces.HeldBytes == 0 {
		return 0
	}
	for i, h := range s.Statement.LogHeights {
		columns := handover.PanelColumns(1<<h, s.Sys.Circuit.Tables[i].Width, field.WordBytes)
		peak = max(peak, int64(field.WordBytes*columns)<<(h+s.Sys.LogMasking()))
	}
	return peak
}

// extraBytes returns the memory of the extended periodic columns, which lie outside the Go heap, and the heap memory of
// the periodic values and of the proof itself.
func (s Dimensions) extraBytes(split bool) (extended, heap int64) {
	var periods int64
	for i, columns := range s.Statement.Periodic {
		longest := 0
		for _, column := range columns {
			longest = max(longest, len(column))
		}
		period := int64(field.WordBytes * len(columns) * longest)
		periods, extended = max(periods, period), max(extended, period<<s.Sys.Layout.Tables[i].LogChunks)
		if split { // the shards evaluate constraints on every coset
			extended = max(extended, period<<s.Sys.LogCosets())
		}
	}
	// The proof exists as values and as bytes, and the bytes are copied as they grow.
	const proofCopies = 4
	return extended, periods + proofCopies*s.Sys.LeastProofBytes(s.Statement.LogHeights)
}

// cpuFallbackBytes is the size of the values from which the commitments are extended. The CPU keeps these
// values if it has to finish the proof of a GPU.
func (s Dimensions) cpuFallbackBytes() (n int64) {
	for _, r := range s.Sys.Rounds(s.Statement.LogHeights) {
		if r.Kind == system.Preprocessed || r.Kind == system.Main && !s.Sys.Hides() { // counted by baseFootprint
			continue
		}
		for _, m := range r.Mats {
			n += field.WordBytes * int64(m.Width) << m.LogHeight
		}
	}
	if s.Sys.Hides() { // the values before masking, which have half as many rows
		n += n / 2
	}
	return n
}

// builtInWitnessBytes is an allowance for the witness of a built-in circuit: its encoded form, its decoded form, and the
// data from which the traces are generated.
const builtInWitnessBytes = 22 << 20

// BuiltInDimensions returns the dimensions of a family's or an aggregate's proof.
func BuiltInDimensions(s *system.System, logHeights []int, workers int) Dimensions {
	return Dimensions{Sys: s, Statement: &verifier.Statement{LogHeights: logHeights}, Workers: workers, KeySetupInOtherBytes: true, BuiltIn: true}
}

// baseFootprint predicts the memory that the proof of any circuit takes without a split.
func baseFootprint(p footprint.Proof, m Mode) stark.Footprint {
	f := p.Whole(true, true) // The proof may consume the traces, and they lie outside the Go heap.
	if m.Frugal {
		f = p.Frugal()
	}
	// If the GPU fails, this CPU finishes the proof, which is bounded like a participant that holds all shards.
	if m.GPU {
		var cells int64 // the field elements of all traces
		for i, h := range p.LogHeights {
			cells += int64(p.Sys.Circuit.Tables[i].Width) << h
		}
		f.Peak = ParticipantBytes(f.Peak, uint64(cells))
		for stage := range f.Mapped {
			f.Mapped[stage] += 6 * cells // estimated bytes per cell for traces, lookup columns and the quotient's chunks
		}
	}
	return f
}

func participantFootprint(m Mode, z ParticipantMemory) stark.Footprint {
	z.Frugal = m.Frugal
	return z.Footprint(m.Blocks)
}
