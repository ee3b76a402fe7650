package steps

import (
	"cmp"
	"errors"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

const (
	// TimedColumns and TimedLogRowsMax give the largest size of the tall table of a TimedProof.
	TimedColumns, TimedLogRowsMax = 32, 20
	// timedRowBytes bounds the GPU's memory for a row of the hiding proof, which is the largest.
	timedRowBytes = 12 << 10 * field.ElemWords
)

// TimedProof is a kind of proof of any height, with which the kernels are timed. It can be converted to the TimedProof
// of the other instance.
type TimedProof struct {
	Name     string
	RowBytes int64 // bounds the GPU's memory for a row
	// Prove makes a proof of 2^logRows rows on the GPU, with so many workers of the host.
	Prove func(logRows, workers int) error
	// Finish runs the kernels of the kind that no proof has launched.
	Finish func(logRows int) error
}

// TimedProofs returns the kinds of proofs of the known-answer tests, which together need every program.
func (d *Device) TimedProofs() (all []TimedProof) {
	for _, f := range field.Fields {
		for _, s := range checkedSchemes(f) {
			all = append(all, TimedProof{
				Name: s.String(), RowBytes: timedRowBytes,
				Prove:  func(logRows, workers int) error { return d.proveTall(s, logRows, device.NewCPU(workers)) },
				Finish: func(logRows int) error { return d.fillTall(s, logRows) },
			})
		}
	}
	return all
}

// tallExam is the scheme's exam with a tall table. That table comes second, because the first has preprocessed columns,
// which the CPU commits to.
func (s Scheme) tallExam(logRows int) (*exam, error) {
	e, err := s.exam()
	if err == nil {
		e.logs, e.widths = []int{6, logRows}, []int{3, TimedColumns}
	}
	return e, err
}

func (d *Device) proveTall(s Scheme, logRows int, host device.Device) error {
	e, err := s.tallExam(logRows)
	if err != nil {
		return err
	}
	k, w, err := e.set()
	if err != nil {
		return err
	}
	defer k.Release()
	_, err = engine.ProveUnchecked(k, w, stark.Options{Device: host, Plan: e.plan, Accelerator: d, Force: true})
	u := d.Usage()
	if err != nil {
		return err
	}
	if reason := cmp.Or(u.Failure, u.Declined); reason != "" {
		return errors.New(reason)
	}
	return d.grindLong(k.Sys, 4<<logRows)
}

// grindLong tries so many nonces. The puzzle is so hard that the search does not end early.
func (d *Device) grindLong(s *system.System, nonces uint32) error {
	transcript, err := s.Challenger().Start(s.Ext, new(challenger.State))
	if err != nil {
		return err
	}
	_, err = d.Solve(transcript.Puzzle(), s, challenger.MaxBits, 0, nonces)
	d.Err = nil // No job ends here, which would clear the error.
	return err
}

// fillTall fills a Poseidon2 table, which no exam has. The table has fewer rows, because they are wide.
func (d *Device) fillTall(s Scheme, logRows int) error {
	if s.Hash != merkle.Poseidon2 || !s.BuiltIn {
		return nil
	}
	return d.checkPermutations(s.base(), logRows-2, 1, 0)
}
