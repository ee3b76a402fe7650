package aggregate

import (
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/required"
)

const (
	// programBytes is what a key holds beside its extended columns: the program as code and as columns,
	// the tree over these, and the compiled constraints.
	programBytes = 24 << 20
	// runBytes is what a node needs beside its key and its proof: the key of a lift's leaves, the decoded
	// children, and the memory of the run.
	runBytes = 40 << 20
	// nodeBytes is what a node needs beside the footprint of its proof.
	nodeBytes = programBytes + runBytes

	// An import is only copied, so it costs as little as any job can.
	importCells = 1 << 16
	importBytes = 64 << 20
)

// Cost predicts what a node job takes in normal mode on a device with that many workers, without compiling its program.
// The cells count the work as engine.Cells does, so they include the blow-up and the grinding. The
// bits are those that Verify reports.
func (s *Set) Cost(sp *spec.Spec, workers int) (engine.Cost, error) {
	if err := required.NonNil("spec", sp); err != nil {
		return engine.Cost{}, err
	}
	own, l, err := s.locateJob(sp)
	if err != nil {
		return engine.Cost{}, err
	}
	c := engine.Cost{Cells: importCells, PeakBytes: importBytes, Bits: min(own.bits, l.Bits)}
	if !sp.IsImport() {
		layer := s.scheme.layerOf(l)
		c.Cells, c.PeakBytes = layer.cells(), layer.peakBytes(workers)
	}
	return c, nil
}

func (l *layer) cells() uint64 { return engine.Cells(l.system(), []int{l.logRows}) }

// JobDimensions describes the proof of a node job on a device with that many workers. Its plans are those from which that
// device chooses. An import has no proof to make, so only Set.Cost describes it.
func JobDimensions(sp *spec.Spec, workers int) (engine.Dimensions, error) {
	if _, err := RecordOf(sp); err != nil {
		return engine.Dimensions{}, err
	}
	return SetOf(sp.ChainID).ProgramDimensions(sp.Variant, workers), nil
}

// ProgramDimensions is JobDimensions for any node of a program.
func (s *Set) ProgramDimensions(name string, workers int) engine.Dimensions {
	return s.scheme.layerOf(&listing{Name: name}).dimensions(workers)
}

// dimensions describes a node of the layer in a process that holds no other key.
func (l *layer) dimensions(workers int) engine.Dimensions {
	dims := engine.BuiltInDimensions(l.system(), []int{l.logRows}, workers)
	dims.OtherBytes = nodeBytes
	return dims
}

// peakBytes is the memory of that process in normal mode.
func (l *layer) peakBytes(workers int) int64 {
	return l.dimensions(workers).Footprint(engine.Mode{}).Peak
}
