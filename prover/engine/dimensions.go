package engine

import (
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/engine/stark/footprint"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// A proof that runs out of memory wastes its work, so Dimensions.Plans predicts the peak of each way to prove before one
// is chosen. This file makes that prediction, in bytes, for one Mode. Package footprint predicts the prover's own
// buffers. This file adds the periodic columns, the encoded proof, Dimensions.OtherBytes and the witness:
//
//	mode     the rows of the low-degree extension (LDE)       a witness in memory (Traces.HeldBytes)
//	normal   are all stored                                   stays, and adds to the peak
//	frugal   are recomputed when they are needed              is freed once the traces are copied out of it
//	split    are divided, in blocks, among several processes  is freed likewise
//
// The processes of a split are its participants. A built-in circuit gets a fixed allowance (builtInWitnessBytes) in
// place of the terms for the periodic columns, the proof and the witness.

// Dimensions holds everything on which the memory of a proof depends. Its methods predict that memory for each Mode.
type Dimensions struct {
	Sys        *system.System
	Statement  *verifier.Statement
	Workers    int   // the device's threads
	OtherBytes int64 // the memory that the process needs beside the proof
	Traces     TraceMemory
	// Keys is the set of kinds of proving key from which Plans may choose. The kinds differ in how much of the
	// preprocessed columns' extension they store. If the key already exists, the set has only its kind. The zero value
	// stands for KeyOrdinary.
	Keys KeyKind
	// KeySetupInOtherBytes says that OtherBytes already covers loading the preprocessed values and building the key, as
	// it does for a cluster's job. Otherwise Plans allows for those two phases. The field also decides where the
	// prediction is corrected for the key's real size (see footprintInput).
	KeySetupInOtherBytes bool
	// BuiltIn says that the circuit is part of this program (a circuit family, or a node of an aggregate) and not a user's.
	// Its traces are generated outside the Go heap from a small witness, and its proof is small. Only the heights of the
	// statement are read.
	BuiltIn bool
}

// Footprint predicts the memory of a process that proves in the given mode.
func (s Dimensions) Footprint(m Mode) stark.Footprint {
	return s.correctedFootprint(m, 0 /* keyCorrection */)
}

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
	extended, heap := s.periodicAndProofBytes(m)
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

// footprintInput converts the dimensions to the input of package footprint.
//
// That package models ordinary and divided keys. It takes a compact key for an ordinary one, so its prediction must be
// corrected by the difference, exactly once. With KeySetupInOtherBytes, that happens here. Without it, Dimensions.plan
// passes the difference to correctedFootprint.
func (s Dimensions) footprintInput() footprint.Proof {
	input := footprint.Proof{
		Sys:        s.Sys,
		LogHeights: s.Statement.LogHeights,
		Workers:    s.Workers,
		DividedKey: s.Keys == KeyDivided,
	}
	isSingleKind := s.Keys.Name() != ""
	if s.KeySetupInOtherBytes && isSingleKind && !s.Keys.Traits().ModelledByFootprint {
		input.MoreKeyBytes = PlanKey(s.Sys, s.Keys).Memory(s.Workers).FootprintCorrection(s.Keys)
	}
	return input
}

// KeyBytes is the part of a mode's footprint that the extended rows of a divided key may take. Such a key begins with
// only the preprocessed values. A proof extends the rows that it needs, and the key caches them for later proofs (see
// NewDividedKey). In the calls below, the rows are divided into 2^logShards shards, and blocks is the number of blocks
// that are held at once.
func (s Dimensions) KeyBytes(m Mode) int64 {
	switch p := s.footprintInput(); {
	case m.Split && m.Blocks > 0:
		return p.KeyBytes(m.LogShards, m.Blocks)
	case m.Frugal: // one coset at a time
		return p.KeyBytes(s.Sys.FRI.LogBlowup, 1 /* blocks */)
	default: // all rows, as a single block
		return p.KeyBytes(0 /* logShards */, 1 /* blocks */)
	}
}

// ParticipantMemory predicts the memory of a participant of a split with 2^logShards shards, as a function of the
// number of blocks of rows that the participant holds.
func (s Dimensions) ParticipantMemory(logShards int) ParticipantMemory {
	mem := s.footprintInput().Participant(logShards)
	if s.BuiltIn {
		mem.Other += builtInWitnessBytes + s.OtherBytes
		return mem
	}
	extended, heap := s.periodicAndProofBytes(Mode{Split: true})
	mem.Other += extended + heap + s.OtherBytes
	if s.Traces.InPlace { // OtherBytes already includes the traces.
		mem.Traces = 0
	}
	mem.Mapped += s.panelBytes()
	return s.coverLoadingPeak(mem)
}

// coverLoadingPeak keeps a participant's prediction from falling below loadingBytes, because copying the traces out of
// the witness can take more memory than proving with few blocks. It checks the smallest case, a single block.
//
// For example, let loading take 1,000 MiB. If one block is predicted at 900 MiB, Traces grows by 100 MiB and Overlap
// becomes 0. If it is predicted at 1,200 MiB, Traces stays, and Overlap is limited to 200 MiB.
func (s Dimensions) coverLoadingPeak(mem ParticipantMemory) ParticipantMemory {
	oneBlockBytes := mem.WithoutOverlap().Bytes(1) - mem.Relayed // Relayed is a copy in the worker's own process.
	surplus := oneBlockBytes - s.loadingBytes()
	shortfall := max(0, -surplus)
	mem.Traces += shortfall
	// Overlap is memory that two stages use in turn. It is subtracted from the prediction, so it must not exceed the
	// surplus.
	mem.Overlap = min(mem.Overlap, max(0, surplus))
	return mem
}

// loadingBytes returns the memory of the process while it moves the traces out of a witness that is freed only
// afterwards, so that both copies exist. It returns 0 for any other witness.
func (s Dimensions) loadingBytes() int64 {
	if !s.Traces.FreesLate {
		return 0
	}
	return footprint.ParticipantProcessBytes + s.OtherBytes + 2*s.Traces.HeldBytes
}

// panelBytes returns the size of the buffer in which a participant rebuilds the witness. A helper that joins later needs
// the witness, which the participant has freed. The participant recovers it from its own rows, a few columns (a panel)
// at a time.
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

// periodicAndProofBytes returns the memory of the extended periodic columns, which lie outside the Go heap, and the heap
// memory of the periodic values and of the proof itself. Of the periodic columns, only the largest table's count.
func (s Dimensions) periodicAndProofBytes(m Mode) (extended, heap int64) {
	var largestValuesBytes int64
	for i, columns := range s.Statement.Periodic {
		longest := 0
		for _, column := range columns {
			longest = max(longest, len(column))
		}
		valuesBytes := int64(field.WordBytes * len(columns) * longest)
		largestValuesBytes = max(largestValuesBytes, valuesBytes)
		extended = max(extended, valuesBytes<<s.Sys.Layout.Tables[i].LogChunks)
		if m.Split { // The shards evaluate constraints on every coset.
			extended = max(extended, valuesBytes<<s.Sys.LogCosets())
		}
	}
	// The proof exists as values and as bytes, and the bytes are copied as they grow.
	const proofCopies = 4
	return extended, largestValuesBytes + proofCopies*s.Sys.LeastProofBytes(s.Statement.LogHeights)
}

// cpuFallbackBytes is the size of the values from which the commitments are extended. The CPU keeps these
// values if it has to finish the proof of a GPU.
func (s Dimensions) cpuFallbackBytes() (n int64) {
	for _, r := range s.Sys.Rounds(s.Statement.LogHeights) {
		inBaseFootprint := r.Kind == system.Preprocessed || (r.Kind == system.Main && !s.Sys.Hides())
		if inBaseFootprint {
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
	const consumesTraces, tracesOutsideHeap = true, true
	f := p.Whole(consumesTraces, tracesOutsideHeap)
	if m.Frugal {
		f = p.Frugal()
	}
	// If the GPU fails, this CPU finishes the proof, which is bounded like a participant that holds all shards.
	if m.GPU {
		var words int64 // of all traces
		for i, h := range p.LogHeights {
			words += int64(p.Sys.Circuit.Tables[i].Width) * field.ElemWords << h
		}
		f.Peak = ParticipantBytes(f.Peak, uint64(words)) // Its allowance is for cells of one word.
		const bytesPerWord = 6                           // an estimate for the traces, the lookup columns and the quotient's chunks
		for stage := range f.Mapped {
			f.Mapped[stage] += bytesPerWord * words
		}
	}
	return f
}

func participantFootprint(m Mode, mem ParticipantMemory) stark.Footprint {
	mem.Frugal = m.Frugal
	return mem.Footprint(m.Blocks)
}
