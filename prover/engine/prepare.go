package engine

import (
	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// The traces of a split proof take a while to reach the participants. A participant that reads them in place can use that
// time, and loads its SplitState as they arrive:
//
//	as soon as it has   the participant
//	some rows           checks their words, and in a hiding proof hashes them for the masks
//	a whole table       extends it for the shards that it will own; a hiding proof needs all tables for its masks first
//	the last byte       has a loaded state, with which Prove or Help continues
//
// Preparing computes no result of a step, and the state is dropped unless the last byte arrives. Bytes with a wrong digest
// therefore affect no proof.

// preparedPieceBytes is the size of the rows that are checked and hashed at a time.
const preparedPieceBytes = 1 << 20

// Prepare loads the state of the options' group from traces that are still arriving, for the participant of the given
// rank. j.Traces must be SharedFileTraces, whose file begins at an offset of the witness. The options must have the
// plan of the split and the group's shares. After an error the state is empty, and the job can still be proved as usual.
func (j *Job) Prepare(o Options, rank int, a Arrival, fileOffset, witnessBytes int64) (err error) {
	e, options := j.begin(o), proverOptions(o)
	defer func() {
		if err != nil {
			e.state.Release()
		}
	}()
	file, isShared := j.Traces.(SharedFileTraces)
	mode := e.splitMode(Mode{Split: true}, options.Plan)
	if !isShared || options.Accelerator != nil || options.Plan.Validate() != nil || !e.planner.choose(mode).Split {
		return ErrNotPrepared
	}
	if _, err := e.planner.admit(mode); err != nil {
		return err
	}
	p := &preparation{execution: e, file: file, options: options, arrival: a, fileOffset: fileOffset}
	p.shards = split.InitialShards(e.group.Shares, rank, options.Plan)
	if err := p.run(witnessBytes); err != nil {
		return err
	}
	e.state.prepared = true
	return nil
}

// preparation is the state of one call of Prepare.
type preparation struct {
	*execution
	file       SharedFileTraces
	options    stark.Options
	arrival    Arrival
	fileOffset int64
	shards     []int // that the participant will own
}

func (p *preparation) run(witnessBytes int64) error {
	s := p.Key.Sys
	sections, err := p.file.Source.Tables(s, p.file.LogHeights)
	if err != nil {
		return err
	}
	var traces []matrix.Matrix
	offsets := make([]int64, len(sections))
	for i, section := range sections {
		_, offset, size := section.Outer()
		offsets[i] = offset
		traces = append(traces, matrix.Matrix{Width: s.Circuit.Tables[i].Width, Values: wordsOf(p.file.Bytes[offset:][:size])})
	}
	w := NewWitnessOn(p.options.Device, s, p.Statement, traces, nil /* seed */)
	supplied := AttemptTraces{Traces: traces}
	if s.Hides() {
		digest := blake3.New()
		for i, trace := range traces {
			if err := p.receive(trace, offsets[i], digest); err != nil {
				return err
			}
		}
		if err := p.arrival.Await(witnessBytes); err != nil { // The seed is the end of the witness.
			return err
		}
		masks := mask.FromDigest(p.options.Device.For, s.Ext.Base, p.Seed, definition.EncodeBody(s), definition.EncodeStatement(p.Statement), [32]byte(digest.Sum(nil)))
		if err := hide(s, w, masks, p.options.Stop); err != nil {
			return err
		}
		if refuseGap(s, w.Renewal.Gap) != nil {
			return ErrNotPrepared // The task itself reports the gap.
		}
		return p.loadWitness(supplied, w, p.options)
	}
	if err := p.loadWitness(supplied, w, p.options); err != nil {
		return err
	}
	for i, trace := range traces {
		if err := p.receive(trace, offsets[i], nil /* digest */); err != nil {
			return err
		}
		if !p.arrival.Due() {
			p.state.ExtendTrace(i, p.shards, p.group.Clock)
		}
	}
	return p.arrival.Await(witnessBytes)
}

// receive waits for a table that begins at an offset of the file, checks its words, and adds them to the digest if there
// is one.
func (p *preparation) receive(trace matrix.Matrix, offset int64, digest *blake3.Hasher) error {
	const pieceWords = preparedPieceBytes / field.WordBytes
	for from := 0; from < len(trace.Values); from += pieceWords {
		to := min(from+pieceWords, len(trace.Values))
		if err := p.arrival.Await(p.fileOffset + offset + field.WordBytes*int64(to)); err != nil {
			return err
		}
		piece := trace.Values[from:to]
		if !p.Key.Sys.Ext.Base.Reduced(piece) {
			return ErrNotPrepared // The task itself reports the row.
		}
		if digest != nil {
			_, _ = digest.Write(field.Bytes(piece)) // A hash never fails.
		}
	}
	return nil
}
