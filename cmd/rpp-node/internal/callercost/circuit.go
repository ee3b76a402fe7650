package callercost

import (
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// Circuit has the sizes of one job that matter to its caller. Those of the preprocessed columns are 0 if there are none.
type Circuit struct {
	valueBytes, saltBytes int64
	extensionBytes        int64 // the LDE of the values
	shorterBytes          int64 // the part of that LDE that belongs to shorter tables
	leaves                int64 // of their Merkle tree
	cosetBytes            int64 // what the engine needs to commit to one coset
	traceBytes            int64
	proofBytes            int64
	// The work of a proof that has its key, and that of the key, in ms of one AVX2 core.
	proofMS, keyMS float64
}

// cosetThreads is the number of threads for which the memory of a coset is predicted. Further threads add little.
const cosetThreads = 16

// Of describes a job that a cluster would accept.
func Of(s custom.Circuit, st custom.Statement, job registered.Job) Circuit {
	scheme := s.Scheme()
	c := Circuit{
		cosetBytes: s.ExportMemory(cosetThreads).Building,
		traceBytes: job.WitnessBytes, proofBytes: st.ProofBytes(),
		proofMS: cellsMS(job.Cost.Cells - job.KeyCells), keyMS: cellsMS(job.KeyCells),
	}
	logCosets := scheme.FRI.LogBlowup
	if scheme.Hides() { // Hiding doubles the rows.
		logCosets++
	}
	for _, t := range s.Tables() {
		if t.PrepWidth > 0 {
			c.valueBytes += int64(scheme.ElementBytes*t.PrepWidth) << t.PrepLogHeight
			c.leaves = max(c.leaves, 1<<(t.PrepLogHeight+logCosets))
		}
	}
	for _, t := range s.Tables() {
		if rows := int64(1) << (t.PrepLogHeight + logCosets); rows < c.leaves {
			c.shorterBytes += int64(scheme.ElementBytes*t.PrepWidth) * rows
		}
	}
	c.extensionBytes = c.valueBytes << logCosets
	c.saltBytes = s.ValuesBytes() - c.valueBytes
	return c
}

func cellsMS(cells uint64) float64 { return float64(cells) * engine.CellCost / 1e6 }

// sentBytes is the size of what a prover needs for its key.
func (c Circuit) sentBytes() int64 { return c.valueBytes + c.saltBytes }

// treeBytes is the size of the whole Merkle tree over the preprocessed columns.
func (c Circuit) treeBytes() int64 {
	const digestBytes = 32
	return 2 * digestBytes * c.leaves
}
