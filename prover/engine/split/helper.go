package split

import (
	"slices"
	"time"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// In a split proof, one device (the coordinator) divides each step of the proof among several devices. The others are
// its helpers, and compute the shards (ranges of rows) that it requests. This file is the helper's side, a loop of
// requests and answers. For each proof, a helper calls Accept, then Load unless it has kept its state from an earlier
// coordinator, and then Serve.
//
// A request has no tag for its kind. The kind follows from which of three lists are empty: the shards to compute now,
// the expectedShards to prepare for later steps, and the crowns. A crown is the top of a finished Merkle tree, which a
// helper keeps so that a new coordinator need not build the tree again (crowns.go).
//
//	shards  expectedShards  crowns  kind       the helper
//	some    any             any     step       computes the shards, and sends their results
//	none    some            any     rows only  extends the rows of expectedShards, and sends an acknowledgement
//	none    none            some    notice     keeps the crowns, and does not answer
//	none    none            none    dismissal  returns from Serve
//
// The only large input of a step is the quotient polynomial, in pieces called chunks. A helper receives them once, and
// keeps them. They come on its own link, or on the relay: a second stream, on which one write of the coordinator
// reaches all helpers (chunks.go).

// Accept waits for a coordinator's invitation, whose witness may have up to maxWitnessBytes, and answers it. It returns
// io.EOF if the coordinator has closed the stream.
//
// The answer tells the coordinator which shards it can assign to this helper. If s is already loaded for the
// invitation's plan (division into shards), it lists the shards and results that s holds. Otherwise it gives the result
// of capacity: the number of blocks of rows that fit in memory (shard.Part.Blocks). A nil capacity means no limit.
func (s *ParticipantState) Accept(l *Link, maxWitnessBytes int, capacity func(shard.Plan) int) (*Invitation, error) {
	in := &Invitation{}
	if err := l.receive(encodedBytes(in.visit)+maxWitnessBytes, in.visit); err != nil {
		return nil, err
	}
	var m readyMessage
	if s.Job != nil && s.Job.Plan == in.Plan {
		m = s.readyMessage()
	} else if capacity != nil {
		m.capacity = capacity(in.Plan)
	}
	return in, l.send(encodeFrame(m.visitor(in.Plan)))
}

// Serve answers the coordinator's requests on l, and returns nil when the coordinator ends the job. s must be loaded.
// relay is the stream that brings the quotient's chunks to all helpers, or nil if the group has none.
func (s *ParticipantState) Serve(l, relay *Link, clock *Clock) error {
	return s.Participant.serve(s, l, relay, (*optionalClock)(clock))
}

func (p *participant[T]) serve(s *ParticipantState, l, relay *Link, clock *optionalClock) error {
	var chunks heldChunks
	var recordedCPU time.Duration
	limit := maxRequestBytes(s.Job)
	for {
		r := &request[T]{job: s.Job}
		if err := l.receive(limit, r.visit); err != nil {
			return err
		}
		isDismissal := r.isNotice() && len(r.crowns) == 0
		if isDismissal {
			return nil
		}
		// A step or a request for rows may bring crowns too.
		s.crowns.add(r.crowns...)
		p.cacheKeyCrown(s.Job, r.crowns)
		if r.isNotice() { // A notice has no step, and gets no answer.
			continue
		}
		if err := p.updateChunks(&chunks, s, r, l, relay, clock); err != nil {
			return l.fail(err)
		}
		if r.chunksDigest == chunks.digest { // A request names the chunks that its step needs by their digest.
			r.step.Seen.Chunks = chunks.matrices
		}
		frames, err := p.answerRequest(s, r, clock, &recordedCPU)
		if err != nil {
			return l.fail(err)
		}
		if err := l.send(frames...); err != nil {
			return err
		}
	}
}

// answerRequest runs a request, updates the timings in s, and returns the frames of the answer.
//
// It also adds each result to the journal, from which an audit finds the faulty participant if the proof is invalid. An
// entry gets the CPU time since the previous result, and recordedCPU is the sum of those times.
func (p *participant[T]) answerRequest(s *ParticipantState, r *request[T], clock *optionalClock, recordedCPU *time.Duration) ([]frame, error) {
	stepID := stepDigest(s.Job, &r.step, r.chunksDigest)
	began := clock.now()
	shardResults, frames, err := p.runRequest(r)
	took := clock.now().Sub(began)
	s.longestRequest = max(s.longestRequest, took)
	// The failed step may have changed the participant state, so the journal gets an entry that matches no step.
	if err != nil {
		s.appendJournal(Entry{Name: "refused"})
		return nil, err
	}
	if len(r.shards) == 0 { // The request has only asked to extend rows.
		s.updateRecency(r.step.Kind, r.expectedShards)
		frames = []frame{encodeFrame(visitAcknowledgement)}
	} else if r.step.Kind != shard.Confirm {
		s.updateRecency(r.step.Kind, r.shards)
		s.timePerShard += took / time.Duration(len(r.shards))
	}
	for k, result := range shardResults {
		cpu := clock.cpu() - *recordedCPU
		*recordedCPU += cpu
		s.appendJournal(Entry{
			Name:   stepLabel(r.step.Kind, r.step.Tree),
			Shard:  r.shards[k],
			Step:   stepID,
			Result: result.digest,
			CPU:    cpu,
		})
	}
	return frames, nil
}

// heldChunks are a helper's copy of the quotient's chunks, which are sent once and used by all later steps.
type heldChunks struct {
	matrices []matrix.Matrix
	digest   Digest
}

// updateChunks receives the chunks into held, if the request announces that they follow on l or on the relay.
func (p *participant[T]) updateChunks(held *heldChunks, s *ParticipantState, r *request[T], l, relay *Link, clock *optionalClock) error {
	if r.delivery == chunksAlreadySent {
		return nil
	}
	source := l
	if r.delivery == chunksViaRelay {
		source = relay
	}
	commitsChunks := r.step.Kind == shard.Commit && r.step.Tree == shard.TreeID{Round: system.Quotient}
	matrices, err := receiveChunks(source, s.Job, p.dev.For, r.chunksDigest, func(chunks []matrix.Matrix, arrived []int) {
		if commitsChunks {
			began := clock.now()
			p.ExtendChunks(chunks, arrived, slices.Concat(r.shards, r.expectedShards))
			s.timePerShard += clock.now().Sub(began) / time.Duration(max(len(r.shards), 1))
		}
	})
	if err != nil {
		p.DiscardChunkRows()
		return err
	}
	setOnce(&p.chunksDigest, r.chunksDigest) // The rows belong to these chunks, even if the step is refused.
	*held = heldChunks{matrices: matrices, digest: r.chunksDigest}
	// The chunks have come directly. Close the relay, which would bring a second copy if a later joiner makes the
	// coordinator use it.
	if r.delivery == chunksInline && relay != nil {
		_ = relay.Stream.Close() // The relay is not read again, so an error does not matter.
	}
	return nil
}

// Decline replaces Serve if no traces can be generated from the witness. The coordinator should get the same error
// and end the job. If it requests a step instead, the link fails.
func Decline(l *Link) error { return l.receive(encodedBytes(visitDismissal), visitDismissal) }
